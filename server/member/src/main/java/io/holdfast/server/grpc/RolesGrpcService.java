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
import io.holdfast.api.holdfastpb.RoleListRequest;
import io.holdfast.api.holdfastpb.RoleListResponse;
import io.holdfast.api.holdfastpb.RoleRevokePrivilegesRequest;
import io.holdfast.api.holdfastpb.RoleRevokePrivilegesResponse;
import io.holdfast.api.holdfastpb.RoleUpdateRequest;
import io.holdfast.api.holdfastpb.RoleUpdateResponse;
import io.holdfast.api.holdfastpb.RoleUpdateUserRequest;
import io.holdfast.api.holdfastpb.RoleUpdateUserResponse;
import io.holdfast.api.holdfastpb.RolesGrpc;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.RoleContent;
import io.holdfast.server.auth.User;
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

  @Override
  public void list(RoleListRequest request, StreamObserver<RoleListResponse> observer) {
    long limit =
        request.getLimit() == 0 ? Long.MAX_VALUE : Integer.toUnsignedLong(request.getLimit());
    Answers.send(
        observer,
        () -> auth.accessList(caller(), request.getFilter()),
        (header, all) -> {
          RoleListResponse.Builder response =
              RoleListResponse.newBuilder()
                  .setHeader(header)
                  .setUserCount(all.users().size())
                  .setRoleCount(all.roles().size());
          all.users().stream().limit(limit).forEach(user -> response.addUsers(message(user)));
          all.roles().stream().limit(limit).forEach(role -> response.addRoles(message(role)));
          return response.build();
        });
  }

  @Override
  public void update(RoleUpdateRequest request, StreamObserver<RoleUpdateResponse> observer) {
    Answers.send(
        observer,
        () ->
            auth.roleUpdate(
                caller(),
                request.getRole(),
                content(request.getBefore()),
                content(request.getAfter())),
        (header, nothing) -> RoleUpdateResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void updateUser(
      RoleUpdateUserRequest request, StreamObserver<RoleUpdateUserResponse> observer) {
    Answers.send(
        observer,
        () ->
            auth.userUpdateRoles(
                caller(), request.getUser(), request.getBeforeList(), request.getAfterList()),
        (header, nothing) -> RoleUpdateUserResponse.newBuilder().setHeader(header).build());
  }

  private static RoleListResponse.User message(User user) {
    return RoleListResponse.User.newBuilder()
        .setName(user.name())
        .addAllRoles(user.roles())
        .build();
  }

  private static RoleListResponse.Role message(Role role) {
    RoleListResponse.Role.Builder message = RoleListResponse.Role.newBuilder().setName(role.name());
    message
        .getContentBuilder()
        .addAllPermissions(role.permissions().stream().map(AuthGrpcService::message).toList())
        .addAllIncludes(role.extension().includes())
        .addAllPrivilegesValue(
            role.extension().privileges().stream().map(Privilege::code).toList());
    return message.build();
  }

  private static RoleContent content(io.holdfast.api.holdfastpb.RoleContent message) {
    return RoleContent.of(
        message.getPermissionsList().stream().map(AuthGrpcService::permission).toList(),
        message.getIncludesList(),
        privileges(message.getPrivilegesValueList()));
  }

  private static Set<Privilege> privileges(List<Integer> codes) {
    try {
      return codes.stream().map(Privilege::ofCode).collect(Collectors.toSet());
    } catch (IllegalArgumentException unknown) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
  }
}
