package io.holdfast.driver.internal;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.DeclaredProperty;
import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.api.holdfastpb.InstancesRequest;
import io.holdfast.api.holdfastpb.LayersRequest;
import io.holdfast.api.holdfastpb.PlanRequest;
import io.holdfast.api.holdfastpb.PlanStep;
import io.holdfast.api.holdfastpb.PropertiesRequest;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.api.holdfastpb.PropertySource;
import io.holdfast.api.holdfastpb.SchemaCheckRequest;
import io.holdfast.api.holdfastpb.SchemaCheckResponse;
import io.holdfast.api.holdfastpb.SchemaDeleteRequest;
import io.holdfast.api.holdfastpb.SchemaInfo;
import io.holdfast.api.holdfastpb.SchemaListRequest;
import io.holdfast.api.holdfastpb.SchemaListResponse;
import io.holdfast.api.holdfastpb.SchemaSetRequest;
import io.holdfast.api.holdfastpb.SchemaVersionRequest;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Operation;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.InstanceStates;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Schema;
import io.holdfast.driver.admin.SchemaFinding;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.internal.wire.InstanceMessages;
import io.holdfast.driver.internal.wire.PlanMessages;
import io.holdfast.driver.internal.wire.RolloutMessages;
import io.holdfast.driver.internal.wire.Wire;
import io.holdfast.driver.rollout.KeyChange;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Implements {@link Schemas} with gRPC calls to the store. */
final class StoreSchemas implements Schemas {
  private final AdministrativeCalls calls;

  StoreSchemas(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<SchemaFinding> set(String target, Bytes document) {
    return set(request(target).setDocument(content(document)));
  }

  @Override
  public List<SchemaFinding> set(String target, Bytes document, Mode mode) {
    return set(request(target).setDocument(content(document)).setMode(mode.name()));
  }

  @Override
  public void setMode(String target, Mode mode) {
    set(request(target).setMode(mode.name()));
  }

  @Override
  public List<SchemaFinding> setNext(String target, Version version, Duration ttl) {
    if (ttl.toSeconds() < 1) {
      throw HoldfastException.invalidArgument("the time to live must be at least one second");
    }
    SchemaVersionRequest request = request(target, version).setTtlSeconds(ttl.toSeconds()).build();
    return findings(
        calls.change("schemas.setNext", SchemasGrpc.getSetNextMethod(), request).getFindingsList());
  }

  @Override
  public Verdict check(String target, Version version) {
    SchemaCheckResponse response =
        calls.read(
            "schemas.checkVersion",
            SchemasGrpc.getCheckVersionMethod(),
            request(target, version).build());
    return new Verdict(findings(response.getFindingsList()), response.getChecked());
  }

  private static SchemaVersionRequest.Builder request(String target, Version version) {
    return SchemaVersionRequest.newBuilder()
        .setTarget(AdministrativeCalls.named("target", target))
        .setDocument(content(version.document()))
        .addAllProfiles(version.profiles())
        .addAllEnvironment(version.environment());
  }

  private static SchemaSetRequest.Builder request(String target) {
    return SchemaSetRequest.newBuilder().setTarget(AdministrativeCalls.named("target", target));
  }

  private static ByteString content(Bytes document) {
    if (document.length() == 0) {
      throw HoldfastException.invalidArgument("a schema must not be empty");
    }
    return ByteString.copyFrom(document.toByteArray());
  }

  private List<SchemaFinding> set(SchemaSetRequest.Builder request) {
    return findings(
        calls.change("schemas.set", SchemasGrpc.getSetMethod(), request.build()).getFindingsList());
  }

  private static List<SchemaFinding> findings(
      List<io.holdfast.api.holdfastpb.SchemaFinding> findings) {
    return findings.stream()
        .map(
            one ->
                new SchemaFinding(
                    one.getKey(), one.getProperty(), one.getMessage(), one.getViolation()))
        .toList();
  }

  @Override
  public List<Schema> list() {
    return listOf("");
  }

  @Override
  public List<Schema> get(String target) {
    return listOf(AdministrativeCalls.named("target", target));
  }

  @Override
  public List<ApplicationDialect> dialects(List<String> targets) {
    SchemaListRequest request = SchemaListRequest.newBuilder().addAllDialectsOf(targets).build();
    SchemaListResponse response = calls.read("schemas.list", SchemasGrpc.getListMethod(), request);
    return response.getDialectsList().stream()
        .map(known -> new ApplicationDialect(known.getPublished(), known.getPresumed()))
        .toList();
  }

  private List<Schema> listOf(String target) {
    SchemaListRequest request = SchemaListRequest.newBuilder().setTarget(target).build();
    return calls
        .read("schemas.list", SchemasGrpc.getListMethod(), request)
        .getSchemasList()
        .stream()
        .map(StoreSchemas::schema)
        .toList();
  }

  private static Schema schema(SchemaInfo info) {
    return new Schema(
        info.getTarget(),
        info.getId(),
        info.getVersion(),
        info.getProfilesList(),
        info.getRunning(),
        info.getActive(),
        Mode.valueOf(info.getMode().toUpperCase(Locale.ROOT)),
        info.getModRevision(),
        unlessEmpty(info.getProblem()),
        Optional.of(Bytes.of(info.getDocument().toByteArray())).filter(one -> one.length() > 0),
        info.getUncheckedList());
  }

  private static Optional<String> unlessEmpty(String text) {
    return Optional.of(text).filter(one -> !one.isEmpty());
  }

  @Override
  public boolean delete(String target) {
    return deleteOf(target, "");
  }

  @Override
  public boolean delete(String target, String id) {
    return deleteOf(target, AdministrativeCalls.named("schema", id));
  }

  private boolean deleteOf(String target, String id) {
    SchemaDeleteRequest request =
        SchemaDeleteRequest.newBuilder()
            .setTarget(AdministrativeCalls.named("target", target))
            .setId(id)
            .build();
    return calls.change("schemas.delete", SchemasGrpc.getDeleteMethod(), request).getDeleted();
  }

  @Override
  public Verdict check(String prefix) {
    return check(SchemaCheckRequest.newBuilder().setPrefix(prefix));
  }

  @Override
  public Verdict check(List<? extends Operation> changes) {
    if (changes.isEmpty()) {
      return new Verdict(List.of(), false);
    }
    TxnRequest txn = new TxnRequest(List.of(), List.copyOf(changes), List.of());
    return check(
        SchemaCheckRequest.newBuilder()
            .addAllChanges(new Wire("", Consistency.LINEARIZABLE).txn(txn).getSuccessList()));
  }

  private Verdict check(SchemaCheckRequest.Builder request) {
    SchemaCheckResponse response =
        calls.read("schemas.check", SchemasGrpc.getCheckMethod(), request.build());
    return new Verdict(findings(response.getFindingsList()), response.getChecked());
  }

  @Override
  public Plan planSteps(List<List<KeyChange>> steps, Plan.Options options) {
    PlanRequest.Builder request = PlanRequest.newBuilder();
    for (List<KeyChange> step : steps) {
      request.addSteps(
          PlanStep.newBuilder()
              .addAllChanges(step.stream().map(RolloutMessages::message).toList()));
    }
    return PlanMessages.allPages(
        options,
        page ->
            calls.read(
                "schemas.plan", SchemasGrpc.getPlanMethod(), request.setOptions(page).build()));
  }

  @Override
  public InstanceStates instanceStates(
      String prefix, String application, List<String> profiles, String dialect) {
    InstancesRequest request =
        InstancesRequest.newBuilder()
            .setWithProperties(true)
            .setPrefix(prefix)
            .setApplication(AdministrativeCalls.named("application", application))
            .addAllProfiles(profiles)
            .setDialect(dialect)
            .build();
    return InstanceMessages.states(
        calls.read("schemas.instances", SchemasGrpc.getInstancesMethod(), request));
  }

  @Override
  public List<String> layers(String prefix) {
    LayersRequest request = LayersRequest.newBuilder().setPrefix(prefix).build();
    return List.copyOf(
        calls.read("schemas.layers", SchemasGrpc.getLayersMethod(), request).getLayersList());
  }

  @Override
  public ApplicationProperties properties(
      String prefix, String application, List<String> profiles, boolean reveal) {
    return properties(prefix, application, profiles, reveal, "");
  }

  @Override
  public ApplicationProperties properties(
      String prefix, String application, List<String> profiles, boolean reveal, String dialect) {
    return properties(request(prefix, application, profiles, dialect), reveal);
  }

  @Override
  public ApplicationProperties propertiesToShow(
      String prefix, String application, List<String> profiles, boolean reveal, String dialect) {
    return properties(
        request(prefix, application, profiles, dialect).setMaskEncrypted(true), reveal);
  }

  @Override
  public ApplicationProperties expandedProperties(
      String prefix,
      String application,
      List<String> profiles,
      boolean reveal,
      String dialect,
      boolean toShow) {
    return properties(
        request(prefix, application, profiles, dialect).setMaskEncrypted(toShow).setExpand(true),
        reveal);
  }

  private static PropertiesRequest.Builder request(
      String prefix, String application, List<String> profiles, String dialect) {
    return PropertiesRequest.newBuilder()
        .setPrefix(prefix)
        .setApplication(application)
        .addAllProfiles(profiles)
        .setDialect(dialect);
  }

  private ApplicationProperties properties(PropertiesRequest.Builder request, boolean reveal) {
    PropertiesResponse response =
        calls.read(
            "schemas.properties",
            SchemasGrpc.getPropertiesMethod(),
            request.setReveal(reveal).build());
    return new ApplicationProperties(
        response.getHeader().getRevision(),
        response.getLayersList(),
        response.getUnreadableLayersList(),
        response.getVersionsList(),
        response.getPropertiesList().stream().map(one -> property(one, reveal)).toList(),
        response.getDeadlinesList().stream().map(RolloutMessages::deadline).toList());
  }

  private static ApplicationProperties.Property property(EffectiveProperty one, boolean reveal) {
    boolean shown = reveal || !one.getSecret();
    return new ApplicationProperties.Property(
        one.getName(),
        one.getSecret(),
        one.hasSource() ? Optional.of(source(one.getSource(), shown)) : Optional.empty(),
        one.getHiddenList().stream().map(source -> source(source, shown)).toList(),
        one.hasDeclared() ? Optional.of(declaration(one.getDeclared())) : Optional.empty(),
        one.getUnknown(),
        unlessEmpty(one.getSuggestion()),
        unlessEmpty(one.getProblem()));
  }

  private static ApplicationProperties.Source source(PropertySource source, boolean shown) {
    return new ApplicationProperties.Source(
        source.getKey(),
        source.getLayer(),
        source.getModRevision(),
        shown ? Optional.of(source.getValue()) : Optional.empty());
  }

  private static ApplicationProperties.Declaration declaration(DeclaredProperty declared) {
    return new ApplicationProperties.Declaration(
        declared.getJavaType(),
        declared.getRequired(),
        declared.getRestartRequired(),
        declared.getHasDefault() ? Optional.of(declared.getDefaultValue()) : Optional.empty());
  }
}
