package io.holdfast.driver.internal;

import io.holdfast.api.authpb.UserAddOptions;
import io.holdfast.api.etcdserverpb.AuthDisableRequest;
import io.holdfast.api.etcdserverpb.AuthEnableRequest;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthStatusRequest;
import io.holdfast.api.etcdserverpb.AuthUserAddRequest;
import io.holdfast.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.holdfast.api.etcdserverpb.AuthUserDeleteRequest;
import io.holdfast.api.etcdserverpb.AuthUserGetRequest;
import io.holdfast.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.holdfast.api.etcdserverpb.AuthUserListRequest;
import io.holdfast.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.User;
import io.holdfast.driver.admin.Users;
import java.util.List;
import java.util.Optional;

/** Implements {@link Users} with gRPC calls to the store. */
final class StoreUsers implements Users {
  private static final String WHAT = "user";

  private final AdministrativeCalls calls;

  StoreUsers(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<String> list() {
    return List.copyOf(
        calls
            .read(
                "users.list",
                AuthGrpc.getUserListMethod(),
                AuthUserListRequest.getDefaultInstance())
            .getUsersList());
  }

  @Override
  public Optional<User> get(String name) {
    AuthUserGetRequest request = AuthUserGetRequest.newBuilder().setName(named(name)).build();
    return AdministrativeCalls.unless(
        ErrorReason.USER_NOT_FOUND,
        () ->
            new User(
                name,
                calls.read("users.get", AuthGrpc.getUserGetMethod(), request).getRolesList()));
  }

  @Override
  public void add(String name, char[] password) {
    calls.change(
        "users.add",
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder().setName(named(name)).setPassword(text(password)).build());
  }

  @Override
  public void addWithoutPassword(String name) {
    calls.change(
        "users.addWithoutPassword",
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder()
            .setName(named(name))
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build());
  }

  @Override
  public void changePassword(String name, char[] password) {
    calls.change(
        "users.changePassword",
        AuthGrpc.getUserChangePasswordMethod(),
        AuthUserChangePasswordRequest.newBuilder()
            .setName(named(name))
            .setPassword(text(password))
            .build());
  }

  @Override
  public void delete(String name) {
    calls.change(
        "users.delete",
        AuthGrpc.getUserDeleteMethod(),
        AuthUserDeleteRequest.newBuilder().setName(named(name)).build());
  }

  @Override
  public void grantRole(String name, String role) {
    calls.change(
        "users.grantRole",
        AuthGrpc.getUserGrantRoleMethod(),
        AuthUserGrantRoleRequest.newBuilder().setUser(named(name)).setRole(role).build());
  }

  @Override
  public void revokeRole(String name, String role) {
    calls.change(
        "users.revokeRole",
        AuthGrpc.getUserRevokeRoleMethod(),
        AuthUserRevokeRoleRequest.newBuilder().setName(named(name)).setRole(role).build());
  }

  @Override
  public boolean isAuthenticationOn() {
    try {
      return calls
          .read(
              "users.isAuthenticationOn",
              AuthGrpc.getAuthStatusMethod(),
              AuthStatusRequest.getDefaultInstance())
          .getEnabled();
    } catch (HoldfastException unknown) {
      if (unknown.errorState() != ErrorState.NOT_SUPPORTED) {
        throw unknown;
      }
      return refusesStrangers();
    }
  }

  /**
   * Detects whether authentication is enabled on etcd 3.4, which has no status call. It sends empty
   * credentials: etcd rejects them as invalid only if authentication is enabled.
   */
  private boolean refusesStrangers() {
    try {
      calls.read(
          "users.isAuthenticationOn",
          AuthGrpc.getAuthenticateMethod(),
          AuthenticateRequest.getDefaultInstance());
      return true;
    } catch (HoldfastException refused) {
      if (refused.errorState() == ErrorState.INVALID_AUTHORISATION) {
        return true;
      }
      if (refused.errorState() == ErrorState.WRONG_STATE) {
        return false;
      }
      throw refused;
    }
  }

  @Override
  public void enableAuthentication() {
    calls.change(
        "users.enableAuthentication",
        AuthGrpc.getAuthEnableMethod(),
        AuthEnableRequest.getDefaultInstance());
  }

  @Override
  public void disableAuthentication() {
    calls.change(
        "users.disableAuthentication",
        AuthGrpc.getAuthDisableMethod(),
        AuthDisableRequest.getDefaultInstance());
  }

  private static String named(String name) {
    return AdministrativeCalls.named(WHAT, name);
  }

  /**
   * Converts a password to a string. Rejects an empty one, which usually comes from an unset
   * variable.
   */
  private static String text(char[] password) {
    if (password.length == 0) {
      throw HoldfastException.invalidArgument(
          "a password must not be empty; addWithoutPassword is for users with a certificate");
    }
    return new String(password);
  }
}
