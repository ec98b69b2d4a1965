package io.holdfast.server.grpc;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.authpb.Permission;
import io.holdfast.api.etcdserverpb.AuthDisableRequest;
import io.holdfast.api.etcdserverpb.AuthEnableRequest;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthRoleAddRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.holdfast.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.holdfast.api.etcdserverpb.AuthUserAddRequest;
import io.holdfast.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.holdfast.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;

/** The users of a member under test; each has a role of the same name, and one password. */
final class Users {
  private static final String PASSWORD = "secret";

  private final Channel channel;
  private Channel root;

  Users(Channel channel) {
    this.channel = channel;
    this.root = channel;
  }

  private AuthGrpc.AuthBlockingStub auth() {
    return AuthGrpc.newBlockingStub(root);
  }

  void add(String name, Permission... permissions) {
    auth().userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
    if (!name.equals("root")) {
      auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
    }
    for (Permission permission : permissions) {
      grant(name, permission);
    }
    auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
  }

  static Permission permission(Permission.Type type, String key, String rangeEnd) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(rangeEnd))
        .build();
  }

  void grant(String name, Permission permission) {
    auth()
        .roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(permission).build());
  }

  void revoke(String name, String key, String rangeEnd) {
    auth()
        .roleRevokePermission(
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(name)
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(rangeEnd))
                .build());
  }

  void setPasswordAnew(String name) {
    auth()
        .userChangePassword(
            AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
  }

  void turnOn() {
    auth().authEnable(AuthEnableRequest.getDefaultInstance());
    root = signedIn("root");
  }

  void turnOff() {
    auth().authDisable(AuthDisableRequest.getDefaultInstance());
    root = channel;
  }

  /** The connection as root, or as nobody while users are off. */
  Channel root() {
    return root;
  }

  /** The connection with a new token. */
  Channel signedIn(String name) {
    return showing(token(name));
  }

  String token(String name) {
    return AuthGrpc.newBlockingStub(channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(PASSWORD).build())
        .getToken();
  }

  Channel showing(String token) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
  }
}
