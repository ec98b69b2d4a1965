package io.holdfast.server.grpc;

import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.RoleExcludeRequest;
import io.holdfast.api.holdfastpb.RoleExcludeResponse;
import io.holdfast.api.holdfastpb.RoleGetRequest;
import io.holdfast.api.holdfastpb.RoleGetResponse;
import io.holdfast.api.holdfastpb.RoleGrantPrivilegesRequest;
import io.holdfast.api.holdfastpb.RoleGrantPrivilegesResponse;
import io.holdfast.api.holdfastpb.RoleIncludeRequest;
import io.holdfast.api.holdfastpb.RoleIncludeResponse;
import io.holdfast.api.holdfastpb.RoleRevokePrivilegesRequest;
import io.holdfast.api.holdfastpb.RoleRevokePrivilegesResponse;
import io.holdfast.api.holdfastpb.RolesGrpc;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.service.AuthService;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Implements the gRPC service {@code holdfastpb.Roles}. */
final class RolesGrpcService extends RolesGrpc.RolesImplBase {
  private final AuthService auth;

  RolesGrpcService(AuthService auth) {
    this.auth = auth;
  }

  private static Caller caller() {
    return Credential.current().caller();
  }

  @Override
  public void get(RoleGetRequest request, StreamObserver<RoleGetResponse> observer) {
    Answers.send(
        observer,
        () -> auth.roleExtension(caller(), request.getRole()),
        (header, extension) -> {
          RoleGetResponse.Builder response =
              RoleGetResponse.newBuilder()
                  .setHeader(header)
                  .addAllIncludes(extension.includes())
                  .setForGuests(extension.forGuests());
          extension
              .privileges()
              .forEach(privilege -> response.addPrivilegesValue(privilege.code()));
          return response.build();
        });
  }

  @Override
  public void include(RoleIncludeRequest request, StreamObserver<RoleIncludeResponse> observer) {
    Answers.send(
        observer,
        () -> auth.roleInclude(caller(), request.getRole(), request.getIncluded()),
        (header, nothing) -> RoleIncludeResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void exclude(RoleExcludeRequest request, StreamObserver<RoleExcludeResponse> observer) {
    Answers.send(
        observer,
        () -> auth.roleExclude(caller(), request.getRole(), request.getIncluded()),
        (header, nothing) -> RoleExcludeResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void grantPrivileges(
      RoleGrantPrivilegesRequest request, StreamObserver<RoleGrantPrivilegesResponse> observer) {
    Answers.send(
        observer,
        () ->
            auth.roleGrantPrivileges(
                caller(), request.getRole(), privileges(request.getPrivilegesValueList())),
        (header, nothing) -> RoleGrantPrivilegesResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void revokePrivileges(
      RoleRevokePrivilegesRequest request, StreamObserver<RoleRevokePrivilegesResponse> observer) {
    Answers.send(
        observer,
        () ->
            auth.roleRevokePrivileges(
                caller(), request.getRole(), privileges(request.getPrivilegesValueList())),
        (header, nothing) -> RoleRevokePrivilegesResponse.newBuilder().setHeader(header).build());
  }

  private static Set<Privilege> privileges(List<Integer> codes) {
    try {
      return codes.stream().map(Privilege::ofCode).collect(Collectors.toSet());
    } catch (IllegalArgumentException unknown) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
  }
}
