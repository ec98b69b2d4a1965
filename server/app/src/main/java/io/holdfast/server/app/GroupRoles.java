package io.holdfast.server.app;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses {@code --oidc-group-roles}. Commas separate its mappings, and also the parts of a
 * distinguished name, so it refuses whatever may be a part of a longer name.
 */
final class GroupRoles {
  private static final Pattern ITEM = Pattern.compile("\\s*+\".+?\"\\s*=[^,]*|[^,]+");
  private static final Pattern QUOTED = Pattern.compile("\"(.+)\"");

  /** The attribute types with which the distinguished name of a group starts. */
  private static final Pattern ATTRIBUTE = Pattern.compile("(?i)cn|ou|dc|o|uid");

  private GroupRoles() {}

  /** Returns the roles of each group. */
  static Map<String, List<String>> read(FlagValues values) {
    Map<String, List<String>> roles = new LinkedHashMap<>();
    for (Matcher items = ITEM.matcher(values.text(Flags.OIDC_GROUP_ROLES)); items.find(); ) {
      String item = items.group().strip();
      if (item.isEmpty()) {
        continue;
      }
      int equals = item.lastIndexOf('=');
      String group = item.substring(0, Math.max(equals, 0)).strip();
      String role = item.substring(equals + 1).strip();
      Matcher quoted = QUOTED.matcher(group);
      boolean fragment =
          !quoted.matches()
              && (group.startsWith("\"")
                  || ATTRIBUTE.matcher(group).matches()
                  || (group.contains("=") && !roles.isEmpty()));
      if (group.isEmpty() || role.isEmpty() || fragment) {
        throw values.unusable(
            Flags.OIDC_GROUP_ROLES,
            (fragment
                    ? "\"" + item + "\" looks like a part of a distinguished name"
                    : "expected GROUP=ROLE, not \"" + item + "\"")
                + "; write a group with commas or equals signs in double quotes, as in"
                + " '\"CN=Ops,DC=example,DC=com\"=ROLE'");
      }
      roles
          .computeIfAbsent(quoted.matches() ? quoted.group(1) : group, key -> new ArrayList<>())
          .add(role);
    }
    return roles;
  }
}
