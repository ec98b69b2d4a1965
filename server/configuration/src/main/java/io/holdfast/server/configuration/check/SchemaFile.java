package io.holdfast.server.configuration.check;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.configuration.check.application.Declarations;
import io.holdfast.server.configuration.check.rule.Finding;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * A schema file that an application's build has generated, parsed for use with one deployment of
 * that application.
 *
 * @param place the location of the application's keys in the store
 * @param warning present if the file was generated for other profiles than the deployment's
 */
public record SchemaFile(
    ApplicationKeys place, Declarations declarations, Optional<Finding> warning) {

  /**
   * A schema file and its deployment, as given in a request.
   *
   * @param profiles highest precedence first; none for those in the file
   * @param environment the names of the deployment's environment variables, which override the
   *     store
   */
  public record Request(
      String target, byte[] document, List<String> profiles, List<String> environment) {}

  /** Parses the schema file of a request. Throws INVALID_SCHEMA if it is invalid. */
  public static SchemaFile of(Request request) {
    String target = ProfileLayers.asFolder(request.target);
    ParsedSchema parsed =
        ParsedSchema.of(new SchemaKey(target, SchemaKey.Kind.APPLICATION, ""), request.document, 0);
    ApplicationSchema written =
        parsed
            .declarations()
            .orElseThrow(() -> SchemaChanges.invalid(parsed.stored().problem().orElseThrow()))
            .schema();
    List<String> profiles = request.profiles.isEmpty() ? written.profiles() : request.profiles;
    String warning =
        "the schema was written for other profiles, so it lacks the values that the application's"
            + " own files have for these; see holdfast.config.schema-file-profile";
    return new SchemaFile(
        parsed.stored().about().orElseThrow().place(),
        Declarations.of(written.deployedWith(profiles, request.environment)),
        Optional.of(new Finding(target, "", warning, false))
            .filter(any -> !profiles.equals(written.profiles())));
  }

  /** Returns the layers that the deployment reads. */
  public List<String> layers(FullCheck check) {
    return check.resolve(place).layers(declarations.schema().profiles());
  }

  /**
   * Returns the name under which the schema is stored as the next version, ahead of its deployment.
   */
  public SchemaKey nameAsNext() {
    return new SchemaKey(
        place.target(), SchemaKey.Kind.APPLICATION, declarations.schema().id() + SchemaKey.NEXT);
  }

  public byte[] document() {
    return SchemaJson.write(declarations.schema()).getBytes(StandardCharsets.UTF_8);
  }
}
