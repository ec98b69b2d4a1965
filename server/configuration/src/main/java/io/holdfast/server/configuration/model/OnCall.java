package io.holdfast.server.configuration.model;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;

/**
 * The on-call permission, which allows skipping the approvals of one application (docs/adr/0099).
 * It is stored as write permission on one reserved prefix. Only a permission on exactly that prefix
 * counts, so a wider one does not grant it.
 */
public final class OnCall {
  private static final String PREFIX = Assignment.ROLLOUTS + "emergency/";

  private OnCall() {}

  public static String prefixOf(ApplicationKeys application) {
    return PREFIX + application.target();
  }

  /** Returns the applications whose approvals these permissions allow to skip. */
  public static List<ApplicationKeys> applicationsOf(List<Permission> permissions) {
    return permissions.stream()
        .filter(one -> one.kind().allows(AccessKind.WRITE))
        .map(Permission::range)
        .filter(range -> start(range).startsWith(PREFIX) && start(range).endsWith("/"))
        .filter(range -> range.equals(KeyRange.prefix(start(range))))
        .map(range -> start(range).substring(PREFIX.length()))
        .filter(target -> !target.isEmpty())
        .distinct()
        .map(ApplicationKeys::of)
        .toList();
  }

  private static String start(KeyRange range) {
    return Key.of(range.start()).toString();
  }
}
