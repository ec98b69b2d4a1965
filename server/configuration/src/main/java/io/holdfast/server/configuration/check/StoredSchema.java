package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Warnings;
import io.holdfast.server.configuration.check.application.NameStems;
import io.holdfast.server.error.StoreException;
import java.util.List;
import java.util.Optional;

/**
 * One key under {@code holdfast/schemas/} that holds a schema.
 *
 * @param about the application, version and profiles; empty for a JSON Schema, and for an invalid
 *     schema
 * @param problem why it is ignored; only a member of an earlier release accepts an invalid schema
 * @param isActive whether it is in effect, so that writes are checked against it unless enforcement
 *     is off
 */
public record StoredSchema(
    SchemaKey name,
    long modRevision,
    int sizeBytes,
    Optional<About> about,
    Optional<String> problem,
    boolean isActive) {
  /**
   * The application, version, profiles and dialect of an application schema, and its names in
   * brief.
   */
  public record About(
      ApplicationKeys place,
      String version,
      List<String> profiles,
      List<String> runtimeProfiles,
      Dialect dialect,
      NameStems stems,
      boolean hasSecretNames) {}

  /**
   * Returns the key under which to store a schema for the key or prefix {@code target}. The
   * schema's text, {@code value}, decides whether that is the key of an application's schema or of
   * a plain JSON Schema.
   *
   * @throws StoreException INVALID_SCHEMA if the text cannot be parsed
   */
  public static SchemaKey nameFor(String target, byte[] value) {
    Optional<ApplicationSchema> schema;
    try {
      String text = FileText.detect(value, false).text();
      boolean marked = text.contains('"' + SchemaJson.FORMAT_FIELD + '"');
      schema = marked ? SchemaJson.read(text) : Optional.empty();
      // SchemaJson also reads stored schemas that are valid only as YAML.
      schema.ifPresent(any -> Syntax.JSON.trees(text, true, new Warnings()));
    } catch (InvalidFileException invalid) {
      throw SchemaChanges.invalid(invalid.getMessage());
    }
    String folder = ProfileLayers.asFolder(target);
    return schema
        .map(one -> new SchemaKey(folder, SchemaKey.Kind.APPLICATION, one.id()))
        .orElseGet(() -> new SchemaKey(target, SchemaKey.Kind.JSON, ""));
  }

  /** Returns the profiles that the schema was published with; none for a JSON Schema. */
  List<String> profiles() {
    return about.map(About::profiles).orElse(List.of());
  }

  /**
   * Returns one or two lists of profiles that the schema applies to. The first is the list that it
   * was published with, which selects layers such as {@code config/shop,prod/}. The second is the
   * application's own list, which selects names such as {@code %prod.port}. It is included only if
   * it contains all profiles of the first.
   */
  List<List<String>> profileLists() {
    List<String> selecting = about.map(About::runtimeProfiles).orElse(List.of());
    return selecting.containsAll(profiles()) ? List.of(profiles(), selecting) : List.of(profiles());
  }

  StoredSchema withActive(boolean active) {
    return new StoredSchema(name, modRevision, sizeBytes, about, problem, active);
  }
}
