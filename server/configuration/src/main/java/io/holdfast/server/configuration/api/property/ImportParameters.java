package io.holdfast.server.configuration.api.property;

import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportOptions.Format;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.server.rest.http.Problem;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** The options of {@code holdfast import}, as query parameters. */
public record ImportParameters(
    @QueryParam("format")
        @Parameter(
            description =
                "The file format. If omitted and name is given, it is detected from the file's name"
                    + " and content.",
            schema =
                @Schema(
                    implementation = String.class,
                    enumeration = {"yaml", "json", "properties", "env", "consul", "configmap"},
                    defaultValue = "yaml"))
        Format format,
    @QueryParam("name")
        @Parameter(
            description =
                "The name of the file, such as application-dev.yaml; empty to detect the format by"
                    + " content alone.")
        String name,
    @QueryParam("names")
        @Parameter(
            description =
                "How to interpret the names in the file. Default: keys in a flat export, otherwise"
                    + " properties.",
            schema =
                @Schema(
                    implementation = String.class,
                    enumeration = {"keys", "properties"}))
        Names names,
    @QueryParam("dialect")
        @Parameter(
            description = SchemaDialects.DESCRIPTION,
            schema =
                @Schema(
                    implementation = String.class,
                    enumeration = {"smallrye", "spring"}))
        Dialect dialect,
    @QueryParam("encoding")
        @Parameter(description = "Default: UTF-8, UTF-16, or Latin-1 for properties.")
        String encoding,
    @QueryParam("configMap")
        @Parameter(description = "The ConfigMap to read, if the file contains several.")
        String configMap,
    @QueryParam("stripPrefix")
        @Parameter(description = "The prefix to remove from the keys of a Consul export.")
        String stripPrefix,
    @QueryParam("document")
        @DefaultValue("false")
        @Parameter(description = "Treat the whole file as the value of one key.")
        boolean document,
    @QueryParam("profile")
        @Parameter(description = "With prefix: the profile of the file; empty for none.")
        String profile,
    @QueryParam("layer")
        @Parameter(
            description = "With prefix: the application's folder, if the prefix is inside it.")
        String layer,
    @QueryParam("replace")
        @DefaultValue("false")
        @Parameter(description = "With prefix: delete keys that are not in the file.")
        boolean replace,
    @QueryParam("replaceProfiles")
        @DefaultValue("false")
        @Parameter(
            description = "With prefix: also delete them from the layers of the file's profiles.")
        boolean replaceProfiles,
    @QueryParam("inlineProfiles")
        @DefaultValue("false")
        @Parameter(description = "With prefix: keep profile sections in the folder.")
        boolean inlineProfiles,
    @QueryParam("asWritten")
        @DefaultValue("false")
        @Parameter(description = "Accept text that looks encrypted, or like a merge conflict.")
        boolean asWritten) {

  ImportOptions options() {
    try {
      return new ImportOptions(Objects.requireNonNullElse(name, ""))
          .withFormat(format == null && name == null ? Format.YAML : format)
          .withNames(names)
          .withDialect(dialect)
          .withEncoding(encoding)
          .withProfile(profile)
          .withLayer(layer)
          .withConfigMap(configMap)
          .withStripPrefix(stripPrefix)
          .withInlineProfiles(inlineProfiles)
          .withDocument(document)
          .withAsWritten(asWritten)
          .withReplace(replace, replaceProfiles);
    } catch (IllegalArgumentException invalid) {
      throw Problem.badRequest("invalid-parameter", invalid.getMessage());
    }
  }
}
