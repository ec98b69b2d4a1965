package io.holdfast.server.configuration.api.schema;

import static com.google.common.base.Strings.emptyToNull;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.api.holdfastpb.DeclaredProperty;
import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.api.holdfastpb.PropertiesRequest;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.api.holdfastpb.PropertySource;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.formats.exporting.ValuesFile;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.configuration.api.DeadlineBody;
import io.holdfast.server.configuration.api.EncodedBody;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.configuration.api.ResponseCache;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.NoteHeader;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.property.PropertyUpdate;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.JsonBodies;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/** An application's effective properties, with what its schemas say of them. */
@Path("/properties")
@RequestScoped
public class PropertiesResource {
  private static final int NOTES_MAX = 10;
  private static final int NOTE_CHARS_MAX = 200;

  /** The response: an application's effective properties and layers. */
  public record EffectiveProperties(
      long revision,
      @Schema(description = "The highest priority first.") List<String> layers,
      @Schema(description = "The layers that are left out because the caller may not read them.")
          List<String> unreadableLayers,
      @Schema(description = "The IDs of the schemas in effect.") List<String> versions,
      @Schema(enumeration = {"enforce", "warn", "off"}) String mode,
      List<Property> properties,
      @Schema(description = "The checks that the schema cannot make, each with its reason.")
          List<String> unchecked,
      @Schema(description = "Whose rules apply: smallrye or spring. Absent if it is not known.")
          String dialect,
      @Schema(description = "The temporary changes that are not undone yet.")
          List<DeadlineBody> deadlines,
      @Schema(description = "The feature flags that the properties give. Absent if there are none.")
          List<FeatureFlag> flags) {}

  /** One effective property, with its source and declaration. */
  public record Property(
      String name,
      @Schema(description = "The name of its key after a layer.") String path,
      @Schema(description = "Equal for the elements of a list, which are copied together.")
          String group,
      @Schema(description = "Equal for the spellings of a name, such as max-size and maxSize.")
          String identity,
      boolean secret,
      @Schema(description = "Absent if no key sets it, or if it is a masked secret.") String value,
      Source source,
      @Schema(description = "The values that the source overrides.") List<Source> hidden,
      Declaration declared,
      @Schema(description = "Whether there is a schema that does not have this name.")
          boolean unknown,
      @Schema(description = "The nearest known name.") String suggestion,
      @Schema(description = "Why the application would reject it.") String problem,
      @Schema(
              description =
                  "Whether it is a framework's setting that no key sets. These come last.")
          boolean unsetSetting) {}

  /** A key that gives a property a value. */
  public record Source(
      String key,
      String layer,
      long modRevision,
      boolean inDocument,
      String value,
      @Schema(description = "Whether a key of the same rank hides it by being more recent.")
          boolean tied,
      @Schema(description = "Whether the value only looks like a reference or an expression.")
          boolean literal) {}

  /** A property's declaration in the application's schema. */
  public record Declaration(
      String type,
      String javaType,
      boolean list,
      boolean required,
      boolean restartRequired,
      @Schema(description = "Whether the build has fixed it, so that a stored value has no effect.")
          boolean buildTime,
      @JsonProperty("default") String defaultValue,
      List<String> values,
      List<Limit> constraints) {}

  /** A Bean Validation constraint. */
  public record Limit(String rule, String limit) {}

  @Inject Exchange exchange;
  @Inject ResourceServices services;

  @GET
  @Operation(operationId = "getProperties", summary = "Get an application's effective properties")
  @APIResponse(
      responseCode = "200",
      description = "With format, a file of values. Its warnings are in Holdfast-Note headers.",
      content = {
        @Content(
            mediaType = ContentTypes.JSON,
            schema = @Schema(implementation = EffectiveProperties.class)),
        @Content(mediaType = "text/plain")
      })
  @APIResponse(responseCode = "304", description = "The ETag matches If-None-Match.")
  public CompletionStage<Response> get(
      @QueryParam("application") @Parameter(required = true) String application,
      @QueryParam("profile")
          @Parameter(description = "Comma-separated; later ones take precedence.")
          String profile,
      @QueryParam("prefix")
          @Parameter(description = "What the layers start with; config/ if omitted.")
          String prefix,
      @QueryParam("dialect")
          @Parameter(
              description = "Applies without a schema or a running instance.",
              schema = @Schema(enumeration = {"smallrye", "spring"}))
          String dialect,
      @QueryParam("reveal")
          @DefaultValue("false")
          @Parameter(description = "Include the values of secrets.")
          boolean reveal,
      @QueryParam("noSecrets")
          @DefaultValue("false")
          @Parameter(description = "With format, return a file without the secrets.")
          boolean noSecrets,
      @QueryParam("maskEncrypted")
          @DefaultValue("false")
          @Parameter(description = "Count the values that are encrypted at rest as secrets too.")
          boolean maskEncrypted,
      @QueryParam("expand")
          @DefaultValue("false")
          @Parameter(description = "Expand references such as ${db.host}.")
          boolean expand,
      @QueryParam("format")
          @Parameter(
              description = "Return only the expanded values, in this format.",
              schema = @Schema(enumeration = {"env", "properties", "json"}))
          String format,
      @QueryParam("envPrefix")
          @Parameter(description = "What the variables of the env format start with.")
          String envPrefix) {
    Fields.required("application", application);
    Optional<ValuesFile.Format> file = Optional.ofNullable(format).map(PropertiesResource::format);
    PropertiesRequest request =
        PropertiesRequest.newBuilder()
            .setPrefix(Objects.requireNonNullElse(prefix, "config/"))
            .setApplication(application)
            .addAllProfiles(CommaList.of(Objects.requireNonNullElse(profile, "")))
            .setReveal(reveal)
            .setExpand(expand || file.isPresent())
            .setMaskEncrypted(maskEncrypted || file.isPresent())
            .setDialect(Objects.requireNonNullElse(dialect, ""))
            .build();
    String variables = Objects.requireNonNullElse(envPrefix, "");
    Function<PropertiesResponse, CompletionStage<EncodedBody>> encoding =
        found ->
            file.isEmpty()
                ? flagsIn(found, reveal).thenApply(flags -> json(of(found, reveal, flags)))
                : exchange.work(
                    found.getSerializedSize(),
                    () ->
                        file(
                            ValuesFile.of(values(found, request), file.get(), variables),
                            file.get(),
                            noSecrets));
    Function<Exchange, List<?>> keyOf =
        any -> List.of("properties", request, file, variables, noSecrets, any.credentialsDigest());
    return services.responses().serve(exchange, keyOf, () -> build(request, encoding));
  }

  private CompletionStage<ResponseCache.Built> build(
      PropertiesRequest request,
      Function<PropertiesResponse, CompletionStage<EncodedBody>> encoding) {
    ApplicationKeys place = new ApplicationKeys(request.getPrefix(), request.getApplication());
    // What is masked also depends on the schemas and references of other applications.
    Optional<ResponseCache.Inputs> inputs =
        services.responses().wholeState(KeyRange.prefix(place.target()));
    return exchange
        .call(SchemasGrpc.getPropertiesMethod(), request)
        .thenCompose(
            found ->
                encoding
                    .apply(found)
                    .thenApply(
                        body ->
                            new ResponseCache.Built(
                                body, found.getHeader().getRevision(), inputs)));
  }

  private static EncodedBody json(EffectiveProperties properties) {
    return EncodedBody.ofJson(
        ContentTypes.JSON, JsonBodies.text(properties).toUtf8(), "{\"revision\":");
  }

  private CompletionStage<List<FeatureFlag>> flagsIn(PropertiesResponse found, boolean reveal) {
    List<EffectiveProperty> sources =
        found.getPropertiesList().stream()
            .filter(one -> FeatureFlag.isSource(one, reveal))
            .toList();
    return sources.isEmpty()
        ? CompletableFuture.completedStage(List.of())
        : exchange.work(
            sources.stream().mapToInt(EffectiveProperty::getSerializedSize).sum(),
            () -> FeatureFlag.of(sources));
  }

  private static ValuesFile.Format format(String name) {
    return Stream.of(ValuesFile.Format.values())
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow(() -> Problem.invalidParameter("format", "must be env, properties or json"));
  }

  private static Map<String, Optional<String>> values(
      PropertiesResponse found, PropertiesRequest request) {
    // Refuse rather than return a file that silently lacks the values of an unreadable profile.
    if (found.getUnreadableLayersList().stream()
        .anyMatch(new ApplicationKeys(request.getPrefix(), request.getApplication())::isOwn)) {
      throw EtcdError.PERMISSION_DENIED.asException();
    }
    return found.getPropertiesList().stream()
        .filter(EffectiveProperty::hasSource)
        .collect(
            Collectors.toMap(
                EffectiveProperty::getName,
                one ->
                    Optional.of(one.getSource().getValue())
                        .filter(any -> request.getReveal() || !one.getSecret())));
  }

  private static EncodedBody file(ValuesFile file, ValuesFile.Format format, boolean noSecrets) {
    if (!noSecrets && !file.secrets().isEmpty()) {
      throw Problem.badRequest(
          "has-secrets",
          "The file would contain secrets: "
              + ShortList.of(file.secrets(), NOTES_MAX)
              + ". Add reveal=true to include them, or noSecrets=true to leave them out.");
    }
    if (!file.unfit().isEmpty()) {
      throw Problem.invalidParameter("format", "cannot hold all values: " + file.unfit().get(0));
    }
    String type =
        format == ValuesFile.Format.json ? ContentTypes.JSON : "text/plain; charset=utf-8";
    List<String> notes =
        file.notes().stream()
            .limit(NOTES_MAX)
            .map(note -> NoteHeader.encode(note, NOTE_CHARS_MAX))
            .toList();
    return EncodedBody.ofFile(type, file.text(), notes);
  }

  private static EffectiveProperties of(
      PropertiesResponse found, boolean reveal, List<FeatureFlag> flags) {
    return new EffectiveProperties(
        found.getHeader().getRevision(),
        List.copyOf(found.getLayersList()),
        List.copyOf(found.getUnreadableLayersList()),
        List.copyOf(found.getVersionsList()),
        found.getMode(),
        found.getPropertiesList().stream().map(one -> of(one, found, reveal)).toList(),
        List.copyOf(found.getUncheckedList()),
        emptyToNull(found.getDialect()),
        found.getDeadlinesList().stream().map(DeadlineBody::of).toList(),
        flags.isEmpty() ? null : flags);
  }

  private static Property of(EffectiveProperty property, PropertiesResponse table, boolean reveal) {
    boolean shown = reveal || !property.getSecret();
    return new Property(
        property.getName(),
        property.getPath(),
        PropertyUpdate.groupOf(property.getName(), table),
        Dialect.named(table.getDialect()).orElse(Dialect.SMALLRYE).visible(property.getName()),
        property.getSecret(),
        shown && property.hasSource() ? property.getSource().getValue() : null,
        property.hasSource() ? of(property.getSource(), false) : null,
        property.getHiddenList().stream().map(source -> of(source, shown)).toList(),
        property.hasDeclared() ? of(property.getDeclared()) : null,
        property.getUnknown(),
        emptyToNull(property.getSuggestion()),
        emptyToNull(property.getProblem()),
        property.getUnsetSetting());
  }

  private static Source of(PropertySource source, boolean withValue) {
    return new Source(
        source.getKey(),
        source.getLayer(),
        source.getModRevision(),
        source.getInDocument(),
        withValue ? source.getValue() : null,
        source.getTied(),
        source.getLiteral());
  }

  private static Declaration of(DeclaredProperty declared) {
    return new Declaration(
        declared.getType(),
        declared.getJavaType(),
        declared.getList(),
        declared.getRequired(),
        declared.getRestartRequired(),
        declared.getBuildTime(),
        declared.getHasDefault() ? declared.getDefaultValue() : null,
        List.copyOf(declared.getValuesList()),
        declared.getConstraintsList().stream()
            .map(one -> new Limit(one.getRule(), one.getLimit()))
            .toList());
  }
}
