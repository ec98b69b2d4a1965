package io.holdfast.server.grpc;

import io.grpc.MethodDescriptor;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.holdfastpb.RolesGrpc;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.api.v3lockpb.LockGrpc;
import io.holdfast.server.auth.Privilege;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Who may call what, once authentication is on. Every method of the API stands here: one that does
 * not is refused to everybody, and a test compares this table with the service descriptors.
 */
public final class AuthRules {
  /** What a call needs before its handler runs. */
  enum Rule {
    /** Nothing. */
    OPEN,
    /**
     * Nothing: what the call is for comes with its requests, and each is allowed or refused on its
     * own, a bad token included. The call goes on.
     */
    EACH_REQUEST,
    /** Nothing, but a token that is shown must be good. */
    ANYBODY,
    /** Somebody with a name. Whether that is a user, and may do it, the use case asks. */
    NAMED,
    /** Somebody who is a user. What they may do with which keys the use case asks. */
    USER,
    /** Somebody with a role that has the call's {@link Privilege}, or with the role root. */
    PRIVILEGE,
    /** Somebody with the role root. */
    ROOT
  }

  private static final Map<String, Rule> RULES = new HashMap<>();
  private static final Map<String, Privilege> PRIVILEGES = new HashMap<>();
  private static final Set<String> AUDITED = Rpc.namesWith(Rpc.Trait.AUDITED_ON_ARRIVAL);

  static {
    forEverybody();
    forUsers();
    forRoot();
    forOperators();
    for (Rpc rpc : Rpc.ALL) {
      rule(rpc.rule(), rpc.method());
      rpc.privilege().ifPresent(needed -> privilege(needed, rpc.method()));
    }
  }

  private AuthRules() {}

  private static void forEverybody() {
    rule(Rule.OPEN, AuthGrpc.getAuthenticateMethod());
    rule(Rule.ANYBODY, AuthGrpc.getAuthStatusMethod());
    rule(Rule.EACH_REQUEST, WatchGrpc.getWatchMethod());
  }

  private static void forUsers() {
    rule(
        Rule.NAMED,
        // Everybody may ask about themselves and their own roles.
        AuthGrpc.getUserGetMethod(),
        AuthGrpc.getRoleGetMethod(),
        RolesGrpc.getGetMethod());
    rule(
        Rule.USER,
        KVGrpc.getRangeMethod(),
        KVGrpc.getRangeStreamMethod(),
        KVGrpc.getPutMethod(),
        KVGrpc.getDeleteRangeMethod(),
        KVGrpc.getTxnMethod(),
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrpc.getLeaseRevokeMethod(),
        LeaseGrpc.getLeaseKeepAliveMethod(),
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseGrpc.getLeaseLeasesMethod(),
        ClusterGrpc.getMemberListMethod(),
        MaintenanceGrpc.getStatusMethod(),
        // Everybody may ask for alarms; raising and clearing them is a command with a privilege.
        MaintenanceGrpc.getAlarmMethod(),
        LockGrpc.getLockMethod(),
        LockGrpc.getUnlockMethod(),
        ElectionGrpc.getCampaignMethod(),
        ElectionGrpc.getProclaimMethod(),
        ElectionGrpc.getLeaderMethod(),
        ElectionGrpc.getObserveMethod(),
        ElectionGrpc.getResignMethod());
  }

  private static void forRoot() {
    rule(
        Rule.ROOT,
        AuthGrpc.getAuthEnableMethod(),
        AuthGrpc.getAuthDisableMethod(),
        AuthGrpc.getUserAddMethod(),
        AuthGrpc.getUserListMethod(),
        AuthGrpc.getUserDeleteMethod(),
        AuthGrpc.getUserChangePasswordMethod(),
        AuthGrpc.getUserGrantRoleMethod(),
        AuthGrpc.getUserRevokeRoleMethod(),
        AuthGrpc.getRoleAddMethod(),
        AuthGrpc.getRoleListMethod(),
        AuthGrpc.getRoleDeleteMethod(),
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthGrpc.getRoleRevokePermissionMethod(),
        RolesGrpc.getListMethod(),
        RolesGrpc.getUpdateMethod(),
        RolesGrpc.getUpdateUserMethod(),
        RolesGrpc.getIncludeMethod(),
        RolesGrpc.getExcludeMethod(),
        RolesGrpc.getGrantPrivilegesMethod(),
        RolesGrpc.getRevokePrivilegesMethod());
  }

  private static void forOperators() {
    privilege(Privilege.COMPACT, KVGrpc.getCompactMethod());
    privilege(
        Privilege.CHANGE_MEMBERS,
        ClusterGrpc.getMemberAddMethod(),
        ClusterGrpc.getMemberRemoveMethod(),
        ClusterGrpc.getMemberUpdateMethod(),
        ClusterGrpc.getMemberPromoteMethod());
    privilege(Privilege.DEFRAGMENT, MaintenanceGrpc.getDefragmentMethod());
    privilege(Privilege.HASH, MaintenanceGrpc.getHashMethod(), MaintenanceGrpc.getHashKVMethod());
    privilege(Privilege.SNAPSHOT, MaintenanceGrpc.getSnapshotMethod());
    privilege(Privilege.MOVE_LEADER, MaintenanceGrpc.getMoveLeaderMethod());
    privilege(Privilege.DOWNGRADE, MaintenanceGrpc.getDowngradeMethod());
  }

  private static void rule(Rule rule, MethodDescriptor<?, ?>... methods) {
    for (MethodDescriptor<?, ?> method : methods) {
      RULES.put(method.getFullMethodName(), rule);
    }
  }

  private static void privilege(Privilege privilege, MethodDescriptor<?, ?>... methods) {
    rule(Rule.PRIVILEGE, methods);
    for (MethodDescriptor<?, ?> method : methods) {
      PRIVILEGES.put(method.getFullMethodName(), privilege);
    }
  }

  /** What the rule {@link Rule#PRIVILEGE} asks for. */
  static Privilege privilegeOf(String fullMethodName) {
    return PRIVILEGES.get(fullMethodName);
  }

  /**
   * Whether a method is audited where it arrives, because the Raft log does not name its caller.
   */
  public static boolean isInNoLog(String fullMethodName) {
    Privilege privilege = privilegeOf(fullMethodName);
    return fullMethodName.equals(AuthGrpc.getAuthenticateMethod().getFullMethodName())
        || AUDITED.contains(fullMethodName)
        || (privilege != null && privilege != Privilege.COMPACT);
  }

  /** The rule of a method; empty when there is none. */
  static Optional<Rule> of(String fullMethodName) {
    return Optional.ofNullable(RULES.get(fullMethodName));
  }
}
