package io.holdfast.driver.internal;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthRoleAddRequest;
import io.holdfast.api.etcdserverpb.AuthRoleDeleteRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGetRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.holdfast.api.etcdserverpb.AuthRoleListRequest;
import io.holdfast.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Role;
import io.holdfast.driver.admin.RoleExtensions;
import io.holdfast.driver.admin.Roles;
import java.util.List;
import java.util.Optional;

/** Implements {@link Roles} with gRPC calls to the store. */
final class StoreRoles implements Roles {
  private static final String WHAT = "role";

  /** The smallest possible key. A permission must name a start key, even if it covers all keys. */
  private static final ByteString LEAST_KEY = ByteString.copyFrom(new byte[1]);

  private final AdministrativeCalls calls;

  StoreRoles(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<String> list() {
    return List.copyOf(
        calls
            .read(
                "roles.list",
                AuthGrpc.getRoleListMethod(),
                AuthRoleListRequest.getDefaultInstance())
            .getRolesList());
  }

  @Override
  public Optional<Role> get(String name) {
    AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder().setRole(named(name)).build();
    return AdministrativeCalls.unless(
        ErrorReason.ROLE_NOT_FOUND,
        () ->
            new Role(
                name,
                calls.read("roles.get", AuthGrpc.getRoleGetMethod(), request).getPermList().stream()
                    .map(StoreRoles::permission)
                    .toList()));
  }

  @Override
  public void add(String name) {
    calls.change(
        "roles.add",
        AuthGrpc.getRoleAddMethod(),
        AuthRoleAddRequest.newBuilder().setName(named(name)).build());
  }

  @Override
  public void delete(String name) {
    calls.change(
        "roles.delete",
        AuthGrpc.getRoleDeleteMethod(),
        AuthRoleDeleteRequest.newBuilder().setRole(named(name)).build());
  }

  @Override
  public void grantPermission(String name, Permission permission) {
    calls.change(
        "roles.grantPermission",
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(named(name))
            .setPerm(
                io.holdfast.api.authpb.Permission.newBuilder()
                    .setPermType(type(permission.kind()))
                    .setKey(first(permission.range()))
                    .setRangeEnd(end(permission.range())))
            .build());
  }

  @Override
  public void revokePermission(String name, KeyRange range) {
    calls.change(
        "roles.revokePermission",
        AuthGrpc.getRoleRevokePermissionMethod(),
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(named(name))
            .setKey(first(range))
            .setRangeEnd(end(range))
            .build());
  }

  @Override
  public RoleExtensions extensions() {
    return new StoreRoleExtensions(calls);
  }

  private static String named(String name) {
    return AdministrativeCalls.named(WHAT, name);
  }

  private static ByteString first(KeyRange range) {
    return range.key().isEmpty() ? LEAST_KEY : ByteString.copyFrom(range.key().toByteArray());
  }

  private static ByteString end(KeyRange range) {
    return ByteString.copyFrom(range.rangeEnd().toByteArray());
  }

  private static Permission permission(io.holdfast.api.authpb.Permission permission) {
    boolean fromTheLeast = permission.getKey().isEmpty() || permission.getKey().equals(LEAST_KEY);
    boolean isAll = fromTheLeast && permission.getRangeEnd().equals(LEAST_KEY);
    return new Permission(
        kind(permission.getPermType()),
        isAll
            ? KeyRange.all()
            : new KeyRange(bytes(permission.getKey()), bytes(permission.getRangeEnd())));
  }

  private static Bytes bytes(ByteString wire) {
    return Bytes.of(wire.toByteArray());
  }

  private static io.holdfast.api.authpb.Permission.Type type(Permission.Kind kind) {
    return switch (kind) {
      case READ -> io.holdfast.api.authpb.Permission.Type.READ;
      case WRITE -> io.holdfast.api.authpb.Permission.Type.WRITE;
      case READ_WRITE -> io.holdfast.api.authpb.Permission.Type.READWRITE;
    };
  }

  private static Permission.Kind kind(io.holdfast.api.authpb.Permission.Type type) {
    return switch (type) {
      case READ -> Permission.Kind.READ;
      case WRITE -> Permission.Kind.WRITE;
      case READWRITE -> Permission.Kind.READ_WRITE;
      case UNRECOGNIZED ->
          throw new HoldfastException(
              ErrorState.PROTOCOL_VIOLATION, "the server returned an unknown permission type");
    };
  }
}
