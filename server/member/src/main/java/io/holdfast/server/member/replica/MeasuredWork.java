package io.holdfast.server.member.replica;

import io.holdfast.server.apply.ApplyObserver;
import io.holdfast.server.apply.Command;
import io.holdfast.server.service.MemberTimings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tells the applier's times, with commands by etcd's names. */
public final class MeasuredWork implements ApplyObserver {
  /** Where etcd's name is not the command's own. */
  private static final Map<Class<? extends Command>, String> OTHER_NAMES =
      Map.ofEntries(
          Map.entry(Command.LeaseCheckpoints.class, "LeaseCheckpoint"),
          Map.entry(Command.Compact.class, "Compaction"),
          Map.entry(Command.SetAlarm.class, "Alarm"),
          Map.entry(Command.SetDowngrade.class, "DowngradeInfoSet"),
          Map.entry(Command.MemberAttributes.class, "ClusterMemberAttrSet"),
          Map.entry(Command.SetClusterLevel.class, "ClusterVersionSet"),
          Map.entry(Command.UserAdd.class, "AuthUserAdd"),
          Map.entry(Command.UserDelete.class, "AuthUserDelete"),
          Map.entry(Command.UserChangePassword.class, "AuthUserChangePassword"),
          Map.entry(Command.UserGrantRole.class, "AuthUserGrantRole"),
          Map.entry(Command.UserRevokeRole.class, "AuthUserRevokeRole"));

  private static final Map<Class<? extends Command>, String> NAMES = new ConcurrentHashMap<>();

  private final MemberTimings timings;

  public MeasuredWork(MemberTimings timings) {
    this.timings = timings;
  }

  @Override
  public void executed(Command command, boolean refused, long nanos) {
    timings.executed(nameOf(command), !refused, nanos);
  }

  /** Returns etcd's name of a command. Any thread. */
  static String nameOf(Command command) {
    return NAMES.computeIfAbsent(command.getClass(), MeasuredWork::nameOfType);
  }

  private static String nameOfType(Class<? extends Command> type) {
    String own = type.getSimpleName();
    return OTHER_NAMES.getOrDefault(type, own.startsWith("Role") ? "Auth" + own : own);
  }

  @Override
  public void removalStep(long nanos) {
    timings.removalStep(nanos);
  }

  @Override
  public void removalEnded(long nanos) {
    timings.removal(nanos);
  }
}
