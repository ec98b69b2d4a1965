package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.holdfastpb.ApplicationCreateRequest;
import io.holdfast.api.holdfastpb.ApplicationDeleteRequest;
import io.holdfast.api.holdfastpb.ApplicationDescribeRequest;
import io.holdfast.api.holdfastpb.ApplicationUseRequest;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.InstanceCredentials;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.service.Exemption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Manages applications through one member, as root if authentication is enabled. */
record ApplicationClient(Member member, ClientApi api) implements AutoCloseable {
  static final String ROOT_PASSWORD = "a password";

  static ApplicationClient of(Member member) {
    return new ApplicationClient(
        member,
        new ClientApi(
            new ClientApi.UseCases(
                member.keyValues(),
                member.leases(),
                member.watches(),
                member.cluster(),
                member.maintenance(),
                member.locks(),
                member.elections(),
                member.auth(),
                member.extensions(),
                member::health),
            new ClientApi.Options(1 << 20, 200, member.memory())));
  }

  boolean isSecured() throws Exception {
    await(member.auth().catchUp());
    return member.auth().isEnabled();
  }

  Caller as(String user) throws Exception {
    return isSecured() ? member.auth().certified(user) : Caller.ANONYMOUS;
  }

  private ApplicationsGrpc.ApplicationsBlockingStub stub() throws Exception {
    return stub(new Metadata());
  }

  private ApplicationsGrpc.ApplicationsBlockingStub stub(Metadata headers) throws Exception {
    if (isSecured()) {
      headers.put(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
          await(member.auth().authenticateRequest("root", ROOT_PASSWORD)).body());
    }
    return ApplicationsGrpc.newBlockingStub(api.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Creates an application. With authentication, prod gets an approval rule and a user. */
  void create(String name, String password) throws Exception {
    ApplicationCreateRequest.Builder request =
        ApplicationCreateRequest.newBuilder()
            .setPrefix("config/")
            .setName(name)
            .addAllProfiles(List.of("dev", "prod"));
    if (isSecured()) {
      request
          .addApprovalProfiles("prod")
          .addCredentials(
              InstanceCredentials.newBuilder()
                  .setProfile("prod")
                  .setPassword(password)
                  .setNewPassword(true));
    }
    stub().create(request.build());
  }

  /** Deletes an application without an approval. */
  void delete(String name) throws Exception {
    Metadata headers = new Metadata();
    headers.put(ClientApi.EMERGENCY, "true");
    stub(headers)
        .delete(ApplicationDeleteRequest.newBuilder().setPrefix("config/").setName(name).build());
  }

  void promote(String name) throws Exception {
    stub()
        .promote(
            PromotionRequest.newBuilder()
                .setSource("config/" + name + ",dev/")
                .setTarget("config/" + name + ",prod/")
                .setDraft("release")
                .build());
  }

  void use(String name, String... layers) throws Exception {
    stub()
        .use(
            ApplicationUseRequest.newBuilder()
                .setPrefix("config/")
                .setName(name)
                .addAllSharedLayers(List.of(layers))
                .build());
  }

  String findings(String name) throws Exception {
    return stub()
        .describe(
            ApplicationDescribeRequest.newBuilder().setPrefix("config/").setName(name).build())
        .getFindingsList()
        .toString();
  }

  /** Puts a value without an approval, and returns its revision. */
  long put(String key, String value) throws Exception {
    return await(
            member
                .keyValues()
                .as(as("root"))
                .writing(Set.of(Exemption.EMERGENCY), "test", note -> {})
                .put(Command.Put.of(Key.of(key), bytes(value))))
        .body()
        .revision();
  }

  List<KeyValue> read(Caller caller, RangeQuery query) throws Exception {
    return await(member.keyValues().as(caller).range(query, false)).body().keyValues();
  }

  /** Returns the keys, roles and users whose names contain a text. */
  Map<String, Object> state(String text) throws Exception {
    Caller root = as("root");
    Map<String, Object> state = new TreeMap<>();
    for (KeyValue pair : read(root, RangeQuery.of(KeyRange.prefix("")))) {
      state.put(Key.of(pair.key()).toString(), pair.modRevision());
    }
    state.keySet().removeIf(key -> !key.contains(text));
    for (String role : await(member.auth().roleList(root)).body()) {
      if (role.contains(text)) {
        state.put("role " + role, await(member.auth().rolePermissions(root, role)).body());
      }
    }
    for (String user : await(member.auth().userList(root)).body()) {
      if (user.contains(text)) {
        state.put("user " + user, await(member.auth().userRoles(root, user)).body());
      }
    }
    return state;
  }

  @Override
  public void close() {
    api.close();
  }
}
