package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Permission.Kind;
import io.holdfast.driver.admin.Role;
import io.holdfast.driver.shared.internal.JsonText;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats permissions as etcdctl does. */
final class Permissions {
  private static final Bytes LEAST_KEY = Bytes.of(new byte[1]);

  private Permissions() {}

  static String text(Role role) {
    return "Role "
        + role.name()
        + "\nKV Read:\n"
        + ranges(role, Kind.WRITE)
        + "KV Write:\n"
        + ranges(role, Kind.READ);
  }

  private static String ranges(Role role, Kind other) {
    return role.permissions().stream()
        .filter(permission -> permission.kind() != other)
        .map(permission -> "\t" + text(permission.range()) + "\n")
        .collect(Collectors.joining());
  }

  static String text(KeyRange range) {
    if (range.isSingle()) {
      return range.key().asUtf8();
    }
    if (range.isUnbounded()) {
      return "[" + range.key().asUtf8() + ", <open ended>";
    }
    boolean isPrefix = range.equals(KeyRange.prefix(range.key()));
    return "["
        + range.key().asUtf8()
        + ", "
        + range.rangeEnd().asUtf8()
        + ")"
        + (isPrefix ? " (prefix " + range.key().asUtf8() + ")" : "");
  }

  static List<Map<String, Object>> json(Role role) {
    return role.permissions().stream().map(Permissions::json).toList();
  }

  private static Map<String, Object> json(Permission permission) {
    KeyRange range = permission.range();
    Map<String, Object> json = JsonText.object();
    if (permission.kind() != Kind.READ) {
      json.put("permType", permission.kind() == Kind.WRITE ? 1 : 2);
    }
    json.put("key", range.key().isEmpty() ? LEAST_KEY : range.key());
    if (!range.isSingle()) {
      json.put("range_end", range.rangeEnd());
    }
    return json;
  }
}
