package io.holdfast.server.configuration.api.configserver;

import com.google.protobuf.ByteString;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.configuration.api.EncodedBody;
import io.holdfast.server.configuration.api.PrefixReader;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.configuration.api.ResponseCache;
import io.holdfast.server.configuration.api.configserver.ResolvedLayers.Property;
import io.holdfast.server.configuration.check.application.PartialExpansion;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/** Serves the published properties to the clients of Spring Cloud Config Server. */
@Path("/config-server/{path}")
@RequestScoped
public class ConfigServerResource {
  /** The media type that Spring's client requests, which includes the origins of values. */
  private static final String WITH_ORIGINS = "application/vnd.spring-cloud.config-server.v2+json";

  /**
   * The result of one pass over the requested layers. If their properties activate further
   * profiles, it has no response body, and {@code selection} includes those profiles for the next
   * pass.
   */
  private record Round(Selection selection, Optional<EncodedBody> body) {}

  @Inject Exchange exchange;
  @Inject ResourceServices services;

  private final Set<String> layersRead = new HashSet<>();

  /** Those of {@code layersRead} that were empty, and so needed no permission. */
  private final Set<String> layersSkipped = new HashSet<>();

  private Selection asked;
  private boolean forSpring;
  private boolean resolvePlaceholders;
  private String allowedExpressions;
  private PrefixReader reader;

  @GET
  @Operation(
      operationId = "getConfigServerProperties",
      summary = "Get properties in the protocol of Spring Cloud Config Server")
  @APIResponse(
      responseCode = "200",
      description = "The environment, or all properties as one file. Secrets are not masked.",
      content = {
        @Content(mediaType = ContentTypes.JSON),
        @Content(mediaType = WITH_ORIGINS),
        @Content(mediaType = "text/plain")
      })
  @APIResponse(responseCode = "304", description = "The ETag matches If-None-Match.")
  public CompletionStage<Response> get(
      @PathParam("path")
          @Parameter(
              description =
                  "NAME/PROFILES[/LABEL], or [LABEL/]NAME-PROFILES with .properties, .yml, .yaml or"
                      + " .json. In lists of names and profiles, later ones take precedence.")
          String path,
      @QueryParam("resolvePlaceholders")
          @DefaultValue("true")
          @Parameter(description = "In a file, expand references such as ${db.host}.")
          boolean resolvePlaceholders,
      @HeaderParam(ExpressionGuard.HEADER)
          @DefaultValue("")
          @Parameter(
              description =
                  "The comma-separated properties whose values Spring's client may run as SpEL, or"
                      + " true for all.")
          String allowedExpressions) {
    this.allowedExpressions = allowedExpressions;
    exchange.setHeader("Cache-Control", "no-store");
    this.resolvePlaceholders = resolvePlaceholders;
    asked = Selection.of(path);
    forSpring = exchange.asksFor(WITH_ORIGINS);
    return services
        .responses()
        .serve(exchange, keyOf(path, forSpring, resolvePlaceholders), this::build);
  }

  private static Function<Exchange, List<?>> keyOf(String path, boolean forSpring, boolean expand) {
    return request ->
        List.of(
            "config-server",
            path,
            forSpring,
            expand,
            Optional.ofNullable(request.header(ExpressionGuard.HEADER)));
  }

  private CompletionStage<ResponseCache.Built> build() {
    reader = new PrefixReader(exchange, ConfigServerResource::tooLarge, List.of(), 0);
    LayerLists lists = new LayerLists(exchange.useCases().keyValues());
    return read(asked)
        .thenCompose(any -> exchange.here(lists.of(asked.names(), reader.revision())))
        .thenCompose(
            uses -> {
              asked = asked.withUses(uses);
              return respond(asked);
            })
        .thenApply(body -> new ResponseCache.Built(body, reader.revision(), Optional.of(inputs())));
  }

  private ResponseCache.Inputs inputs() {
    List<KeyRange> required = new ArrayList<>();
    List<KeyRange> unchecked = new ArrayList<>();
    for (String layer : layersRead) {
      (layersSkipped.contains(layer) ? unchecked : required).add(KeyRange.prefix(layer));
    }
    asked.names().forEach(name -> unchecked.add(LayerLists.keyOf(name)));
    return services.responses().keysAt(reader.revision(), required, unchecked);
  }

  /** Builds the response. If the layers activate further profiles, it reads and resolves again. */
  private CompletionStage<EncodedBody> respond(Selection selection) {
    return read(selection)
        .thenCompose(stored -> exchange.work(reader.bytes(), () -> resolve(selection, stored)))
        .thenCompose(
            round ->
                round.body().isPresent()
                    ? CompletableFuture.completedStage(round.body().get())
                    : respond(round.selection()));
  }

  /**
   * Reads the keys of the selected layers, skipping empty layers of the profile {@code default}.
   * Spring's client always asks for that profile first, even if its user has permission only for
   * the active profiles. Reading such an empty layer would fail the request for no reason.
   */
  private CompletionStage<SortedMap<Octets, StoredValue>> read(Selection selection) {
    List<String> ofDefault = new ArrayList<>(selection.defaultLayers());
    ofDefault.removeAll(layersRead);
    List<String> others = new ArrayList<>(selection.layers());
    others.removeAll(layersRead);
    others.removeAll(ofDefault);
    layersRead.addAll(selection.layers());
    EmptyLayers empty = new EmptyLayers(exchange.useCases().keyValues());
    return reader
        .readAlso(others)
        .thenCompose(any -> exchange.here(empty.removeFrom(ofDefault, reader.revision())))
        .thenCompose(
            filled -> {
              ofDefault.stream().filter(one -> !filled.contains(one)).forEach(layersSkipped::add);
              return reader.readAlso(filled);
            })
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedStage(
                    Problem.isCausedBy(failure, EtcdError.PERMISSION_DENIED)
                        ? denied(reader.prefix())
                        : failure));
  }

  private Round resolve(Selection selection, SortedMap<Octets, StoredValue> stored) {
    ResolvedLayers resolved = new ResolvedLayers(selection, stored);
    Function<String, Optional<String>> expansion = PartialExpansion.within(resolved.config());
    Selection complete =
        selection.equals(asked) ? AddedProfiles.addTo(asked, resolved, expansion) : selection;
    if (!complete.equals(selection)) {
      return new Round(complete, Optional.empty());
    }
    List<Property> properties = resolved.properties();
    if (forSpring && asked.file().isEmpty()) {
      new ExpressionGuard(resolved.config()).check(properties, allowedExpressions);
    }
    EncodedBody body =
        asked
            .file()
            .map(syntax -> file(syntax, properties, resolvePlaceholders ? expansion : Optional::of))
            .orElseGet(() -> environment(selection, properties));
    return new Round(selection, Optional.of(body));
  }

  private static EncodedBody file(
      Syntax syntax, List<Property> properties, Function<String, Optional<String>> expansion) {
    return EncodedBody.ofFile(
        syntax == Syntax.JSON ? ContentTypes.JSON : ContentTypes.TEXT,
        Bodies.file(syntax, properties, expansion),
        List.of());
  }

  private EncodedBody environment(Selection selection, List<Property> properties) {
    String json =
        Bodies.environment(asked, selection.layers(), reader.revision(), properties, forSpring);
    return EncodedBody.ofJson(
        forSpring ? WITH_ORIGINS : ContentTypes.JSON,
        ByteString.copyFromUtf8(json),
        Bodies.BEFORE_REVISION);
  }

  private Problem denied(String prefix) {
    Layer layer = Layer.of(prefix).orElseThrow();
    String profile = layer.profile().map(name -> " --profile " + name).orElse("");
    // Tell the user how to get access. If the request names several applications, also suggest
    // "holdfast application use". That command records the other applications as shared layers of
    // one of them, so that the store knows of the dependency.
    String remedy =
        asked.names().size() > 1 && !layer.isShared()
            ? "run holdfast role grant-application ROLE APPLICATION --as viewer%s, and then list the other names with holdfast application use APPLICATION NAMES"
                .formatted(profile)
            : "run holdfast role grant-application ROLE %s --as viewer%s"
                .formatted(layer.application(), profile);
    String detail =
        "This user may not read %s. Check the spelling. To allow it, %s.".formatted(prefix, remedy);
    if (Layer.hasProfile(prefix, ProfileExpression.DEFAULT)) {
      detail += " Spring's client reads the profile default before the active ones.";
    }
    EtcdError error = EtcdError.PERMISSION_DENIED;
    return new Problem(403, Problem.nameOf(error), error.text(), detail)
        .with("code", error.code().number());
  }

  private static Problem tooLarge(String limits) {
    return new Problem(
        413,
        "environment-too-large",
        "The layers are too large",
        "One request reads at most " + limits + ". Move other data out of these layers.");
  }
}
