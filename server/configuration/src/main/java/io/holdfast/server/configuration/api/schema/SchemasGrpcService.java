package io.holdfast.server.configuration.api.schema;

import static io.holdfast.server.configuration.api.Calls.caller;
import static io.holdfast.server.configuration.api.Calls.invalid;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.holdfastpb.DeadlineInfo;
import io.holdfast.api.holdfastpb.DeclaredProperty;
import io.holdfast.api.holdfastpb.DeclaredSecret;
import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.api.holdfastpb.InstancesRequest;
import io.holdfast.api.holdfastpb.InstancesResponse;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.LayersRequest;
import io.holdfast.api.holdfastpb.LayersResponse;
import io.holdfast.api.holdfastpb.PlanRequest;
import io.holdfast.api.holdfastpb.PlanResponse;
import io.holdfast.api.holdfastpb.PlanStep;
import io.holdfast.api.holdfastpb.PropertiesRequest;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.api.holdfastpb.PropertySource;
import io.holdfast.api.holdfastpb.SchemaCheckRequest;
import io.holdfast.api.holdfastpb.SchemaCheckResponse;
import io.holdfast.api.holdfastpb.SchemaDeleteRequest;
import io.holdfast.api.holdfastpb.SchemaDeleteResponse;
import io.holdfast.api.holdfastpb.SchemaFinding;
import io.holdfast.api.holdfastpb.SchemaInfo;
import io.holdfast.api.holdfastpb.SchemaListRequest;
import io.holdfast.api.holdfastpb.SchemaListResponse;
import io.holdfast.api.holdfastpb.SchemaSetRequest;
import io.holdfast.api.holdfastpb.SchemaSetResponse;
import io.holdfast.api.holdfastpb.SchemaVersionRequest;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.api.holdfastpb.TypedValue;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.check.Mode;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.check.PlanMessages;
import io.holdfast.server.configuration.check.SchemaFile;
import io.holdfast.server.configuration.check.StoredSchema;
import io.holdfast.server.configuration.check.application.PropertyTable;
import io.holdfast.server.configuration.check.application.TemporaryProperties;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.check.usecase.SchemaUseCases;
import io.holdfast.server.configuration.check.usecase.SchemaUseCases.Verdict;
import io.holdfast.server.configuration.model.PendingRestore;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.grpc.Requests;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.service.Response;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Implements the gRPC service {@code holdfastpb.Schemas}. */
public final class SchemasGrpcService extends SchemasGrpc.SchemasImplBase {
  private static final int PROFILES_MAX = 16;
  private static final int VARIABLES_MAX = 1_000;
  private static final int DIALECTS_MAX = 1_000;

  private final SchemaUseCases schemas;
  private final PendingRestores restores;

  public SchemasGrpcService(SchemaUseCases schemas, PendingRestores restores) {
    this.restores = restores;
    this.schemas = schemas;
  }

  private SchemaUseCases schemas() {
    return CallMemory.ofResponse().map(schemas::within).orElse(schemas);
  }

  @Override
  public void set(SchemaSetRequest request, StreamObserver<SchemaSetResponse> observer) {
    Optional<byte[]> document =
        Optional.of(request.getDocument().toByteArray()).filter(bytes -> bytes.length > 0);
    Answers.send(
        observer,
        () -> schemas().set(caller(), request.getTarget(), document, mode(request.getMode())),
        SchemasGrpcService::setResponse);
  }

  @Override
  public void setNext(SchemaVersionRequest request, StreamObserver<SchemaSetResponse> observer) {
    Answers.send(
        observer,
        () -> schemas().setNext(caller(), file(request), request.getTtlSeconds()),
        SchemasGrpcService::setResponse);
  }

  @Override
  public void checkVersion(
      SchemaVersionRequest request, StreamObserver<SchemaCheckResponse> observer) {
    Answers.send(
        observer,
        () -> schemas().checkVersion(caller(), file(request)),
        SchemasGrpcService::checkResponse);
  }

  private static SchemaSetResponse setResponse(ResponseHeader header, List<Finding> found) {
    return SchemaSetResponse.newBuilder().setHeader(header).addAllFindings(findings(found)).build();
  }

  private static SchemaCheckResponse checkResponse(ResponseHeader header, Verdict verdict) {
    return SchemaCheckResponse.newBuilder()
        .setHeader(header)
        .addAllFindings(findings(verdict.findings()))
        .setChecked(verdict.checked())
        .build();
  }

  private static SchemaFile.Request file(SchemaVersionRequest request) {
    if (!areProfiles(request.getProfilesList())) {
      throw invalid("expected up to 16 profiles, without slashes or commas");
    }
    if (request.getEnvironmentCount() > VARIABLES_MAX
        || request.getEnvironmentList().stream().anyMatch(name -> name.contains("="))) {
      throw invalid("expected the names of up to 1,000 environment variables, without values");
    }
    return new SchemaFile.Request(
        request.getTarget(),
        request.getDocument().toByteArray(),
        reversed(request.getProfilesList()),
        request.getEnvironmentList());
  }

  private static boolean areProfiles(List<String> names) {
    return names.size() <= PROFILES_MAX && names.stream().allMatch(Layer::isName);
  }

  private static Optional<Mode> mode(String name) {
    if (!name.isEmpty() && Mode.of(name).isEmpty()) {
      throw invalid("the mode must be enforce, warn or off");
    }
    return Mode.of(name);
  }

  private static List<SchemaFinding> findings(List<Finding> findings) {
    return findings.stream()
        .map(
            finding ->
                SchemaFinding.newBuilder()
                    .setKey(finding.key())
                    .setProperty(finding.property())
                    .setMessage(finding.message())
                    .setViolation(finding.violation())
                    .build())
        .toList();
  }

  @Override
  public void delete(SchemaDeleteRequest request, StreamObserver<SchemaDeleteResponse> observer) {
    Answers.send(
        observer,
        () -> schemas().delete(caller(), request.getTarget(), request.getId()),
        (header, deleted) ->
            SchemaDeleteResponse.newBuilder().setHeader(header).setDeleted(deleted).build());
  }

  @Override
  public void list(SchemaListRequest request, StreamObserver<SchemaListResponse> observer) {
    if (request.getDialectsOfCount() > 0) {
      listDialects(request.getDialectsOfList(), observer);
      return;
    }
    Answers.send(
        observer,
        () -> schemas().list(caller(), request.getTarget(), request.getId()),
        (header, listed) ->
            SchemaListResponse.newBuilder()
                .setHeader(header)
                .addAllSchemas(listed.schemas().stream().map(SchemasGrpcService::info).toList())
                .addAllSecrets(listed.secrets().stream().map(SchemasGrpcService::secret).toList())
                .build());
  }

  private void listDialects(List<String> targets, StreamObserver<SchemaListResponse> observer) {
    Answers.send(
        observer,
        () -> {
          if (targets.size() > DIALECTS_MAX) {
            throw invalid("expected the prefixes of up to 1,000 applications");
          }
          return schemas().dialects(caller(), targets);
        },
        (header, dialects) -> {
          SchemaListResponse.Builder response = SchemaListResponse.newBuilder().setHeader(header);
          for (KnownDialect known : dialects) {
            response
                .addDialectsBuilder()
                .setPublished(known.published().map(Dialect::toString).orElse(""))
                .setPresumed(known.presumed().map(Dialect::toString).orElse(""));
          }
          return response.build();
        });
  }

  private static DeclaredSecret secret(SchemaKey name) {
    return DeclaredSecret.newBuilder().setTarget(name.target()).setName(name.id()).build();
  }

  private static SchemaInfo info(SchemaUseCases.Listed listed) {
    StoredSchema schema = listed.schema();
    SchemaInfo.Builder info =
        SchemaInfo.newBuilder()
            .setTarget(schema.name().target())
            .setId(schema.name().id())
            .setRunning(listed.running())
            .setActive(schema.isActive())
            .setMode(listed.mode().toString())
            .setModRevision(schema.modRevision())
            .addAllUnchecked(listed.unchecked())
            .setProblem(schema.problem().orElse(""));
    schema
        .about()
        .ifPresent(
            about ->
                info.setApplication(about.place().application())
                    .setVersion(about.version())
                    .addAllProfiles(reversed(about.profiles())));
    listed.document().map(ByteString::copyFrom).ifPresent(info::setDocument);
    return info.build();
  }

  /** Reverses a list of profiles, because users write the one with the highest precedence last. */
  private static List<String> reversed(List<String> profiles) {
    return List.copyOf(Lists.reverse(profiles));
  }

  @Override
  public void check(SchemaCheckRequest request, StreamObserver<SchemaCheckResponse> observer) {
    Answers.send(
        observer,
        () ->
            request.getChangesCount() == 0
                ? schemas().checkStored(caller(), request.getPrefix())
                : schemas().checkChanges(caller(), changes(request)),
        SchemasGrpcService::checkResponse);
  }

  private static List<Operation> changes(SchemaCheckRequest request) {
    List<Operation> changes =
        Requests.txn(TxnRequest.newBuilder().addAllSuccess(request.getChangesList()).build())
            .success();
    for (Operation change : changes) {
      if (!(change instanceof Command.Put || change instanceof Command.DeleteRange)) {
        throw invalid("each change must be a put or a delete");
      }
    }
    return changes;
  }

  @Override
  public void plan(PlanRequest request, StreamObserver<PlanResponse> observer) {
    Answers.send(
        observer,
        () ->
            schemas()
                .plan(
                    caller(),
                    request.getStepsList().stream().map(SchemasGrpcService::writes).toList(),
                    PlanMessages.options(request.getOptions()),
                    request.getSerializedSize()),
        PlanMessages::response);
  }

  private static Map<Octets, Optional<StoredValue>> writes(PlanStep step) {
    Map<Octets, Optional<StoredValue>> writes = new LinkedHashMap<>();
    for (KeyChange change : step.getChangesList()) {
      byte[] key = change.getKey().toByteArray();
      if (CompanionKey.owner(key).isPresent()) {
        throw invalid("give a content type with its value, not as a key of its own");
      }
      writes.put(
          Octets.of(key), change.hasPut() ? Optional.of(value(change.getPut())) : Optional.empty());
    }
    return writes;
  }

  private static StoredValue value(TypedValue put) {
    return StoredValue.of(
        Octets.of(put.getValue().toByteArray()),
        Optional.of(put.getContentType().toStringUtf8().strip()).filter(type -> !type.isEmpty()));
  }

  @Override
  public void instances(InstancesRequest request, StreamObserver<InstancesResponse> observer) {
    String name = request.getApplication();
    Answers.send(
        observer,
        () -> {
          boolean all = name.isEmpty() && !request.getWithProperties();
          if (!(all || Layer.isName(name)) || !areProfiles(request.getProfilesList())) {
            throw invalid(
                "expected an application and up to 16 profiles, without slashes or commas");
          }
          return request.getWithProperties()
              ? schemas()
                  .instances(
                      caller(),
                      new ApplicationKeys(request.getPrefix(), name),
                      reversed(request.getProfilesList()),
                      PlanMessages.dialect(request.getDialect()))
              : schemas().instances(caller(), all ? Optional.empty() : Optional.of(name));
        },
        InstanceMessages::response);
  }

  @Override
  public void layers(LayersRequest request, StreamObserver<LayersResponse> observer) {
    Answers.send(
        observer,
        () -> schemas().layers(caller(), ProfileLayers.asFolder(request.getPrefix())),
        (header, layers) -> {
          LayersResponse.Builder response =
              LayersResponse.newBuilder().setHeader(header).addAllLayers(layers.prefixes());
          layers
              .users()
              .forEach(
                  (name, users) ->
                      response.addSharedLayersBuilder().setName(name).addAllApplications(users));
          return response.build();
        });
  }

  @Override
  public void properties(PropertiesRequest request, StreamObserver<PropertiesResponse> observer) {
    Answers.send(
        observer,
        () -> propertiesOf(request),
        (header, response) -> response.setHeader(header).build());
  }

  /** Reads an application's effective properties for the caller of the current gRPC call. */
  public CompletionStage<Response<PropertiesResponse.Builder>> propertiesOf(
      PropertiesRequest request) {
    return schemas()
        .properties(
            caller(),
            place(request),
            reversed(request.getProfilesList()),
            PlanMessages.dialect(request.getDialect()),
            request.getMaskEncrypted(),
            request.getExpand(),
            request.getLasting(),
            restores)
        .thenApply(done -> done.map(read -> response(request, read.table(), read.temporary())));
  }

  private static PropertiesResponse.Builder response(
      PropertiesRequest request, PropertyTable found, List<TemporaryProperties> temporary) {
    return PropertiesResponse.newBuilder()
        .addAllDeadlines(temporary.stream().map(SchemasGrpcService::deadline).toList())
        .addAllLayers(found.layers())
        .addAllUnreadableLayers(found.unreadableLayers())
        .addAllVersions(found.versions())
        .addAllUnchecked(found.unchecked())
        .setDialect(found.dialect().map(Dialect::toString).orElse(""))
        .setMode(found.mode())
        .setExpanded(request.getExpand())
        .addAllProperties(
            found.rows().stream().map(row -> property(row, request.getReveal())).toList());
  }

  private static DeadlineInfo deadline(TemporaryProperties temporary) {
    PendingRestore restore = temporary.restore();
    return DeadlineInfo.newBuilder()
        .setDurationMillis(restore.durationMillis())
        .setState(restore.failing() ? "failing" : "pending")
        .setDueMillis(restore.dueMillis())
        .setDetail(restore.detail())
        .setRollout(restore.reference())
        .addAllProperties(temporary.names())
        .build();
  }

  private static ApplicationKeys place(PropertiesRequest request) {
    if (!Layer.isName(request.getApplication()) || !areProfiles(request.getProfilesList())) {
      throw invalid("expected an application and up to 16 profiles, without slashes or commas");
    }
    return new ApplicationKeys(request.getPrefix(), request.getApplication());
  }

  private static EffectiveProperty property(PropertyTable.Row row, boolean reveal) {
    boolean shown = reveal || !row.secret();
    EffectiveProperty.Builder property =
        EffectiveProperty.newBuilder()
            .setName(row.name())
            .setPath(row.path())
            .setSecret(row.secret())
            .setUnknown(row.unknown())
            .setUnsetSetting(row.unsetSetting())
            .setSuggestion(row.suggestion().orElse(""))
            .setProblem(row.problem().orElse(""));
    row.source().ifPresent(source -> property.setSource(source(source, shown)));
    row.hidden().forEach(source -> property.addHidden(source(source, shown)));
    row.declared().ifPresent(declared -> property.setDeclared(declared(declared)));
    return property.build();
  }

  private static PropertySource source(PropertyTable.Source source, boolean shown) {
    return PropertySource.newBuilder()
        .setKey(source.key())
        .setLayer(source.layer())
        .setModRevision(source.modRevision())
        .setInDocument(source.inDocument())
        .setTied(source.tied())
        .setLiteral(shown && source.literal())
        .setValue(shown ? source.value() : "")
        .build();
  }

  private static DeclaredProperty declared(PropertySchema property) {
    DeclaredProperty.Builder declared =
        DeclaredProperty.newBuilder()
            .setType(property.type().toString())
            .setJavaType(property.javaType())
            .setList(property.is(Trait.LIST))
            .setRequired(property.is(Trait.REQUIRED) && property.group().isEmpty())
            .setRestartRequired(property.is(Trait.RESTART_REQUIRED))
            .setBuildTime(property.is(Trait.BUILD_TIME))
            .setHasDefault(property.defaultValue().isPresent())
            .setDefaultValue(property.defaultValue().orElse(""))
            .addAllValues(property.values());
    property
        .constraints()
        .forEach(
            one ->
                declared
                    .addConstraintsBuilder()
                    .setRule(one.rule().toString())
                    .setLimit(one.limit()));
    return declared.build();
  }
}
