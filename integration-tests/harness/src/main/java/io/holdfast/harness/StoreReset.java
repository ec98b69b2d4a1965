package io.holdfast.harness;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Empties a running member through the JSON gateway, so that another test can use it. */
final class StoreReset {
  private static final String ALL_KEYS = "\"key\":\"AA==\",\"range_end\":\"AA==\"";
  private static final Pattern ID = Pattern.compile("\"ID\":\\s*\"(-?\\d+)\"");
  private static final Pattern REVISION = Pattern.compile("\"revision\":\\s*\"(\\d+)\"");

  private StoreReset() {}

  /**
   * Revokes all leases, deletes all keys and compacts the history.
   *
   * @return false if the member is not like a new one afterwards: it has users, roles, alarms,
   *     further members or keys that cannot be deleted, or it does not respond
   */
  static boolean empty(MemberProcess member) {
    boolean unchanged =
        lacks(member, "auth/user/list", "{}", "users")
            && lacks(member, "auth/role/list", "{}", "roles")
            && lacks(member, "maintenance/alarm", "{}", "alarms")
            && ids(member, "cluster/member/list").size() == 1;
    if (!unchanged) {
      return false;
    }
    // A lease may expire in between, so only the list afterwards counts.
    ids(member, "lease/leases")
        .forEach(id -> post(member, "lease/revoke", "{\"ID\":\"" + id + "\"}"));
    // The put makes the deletion a new revision, which has not been compacted yet.
    return post(member, "kv/put", "{\"key\":\"cmVzZXQ=\"}")
            .flatMap(put -> post(member, "kv/deleterange", "{" + ALL_KEYS + "}"))
            .flatMap(StoreReset::revision)
            .flatMap(last -> post(member, "kv/compaction", "{\"revision\":\"" + last + "\"}"))
            .isPresent()
        && lacks(member, "lease/leases", "{}", "leases")
        && lacks(member, "kv/range", "{" + ALL_KEYS + ",\"limit\":1}", "kvs");
  }

  private static boolean lacks(MemberProcess member, String method, String request, String field) {
    return post(member, method, request)
        .filter(response -> !response.contains("\"" + field + "\""))
        .isPresent();
  }

  private static List<String> ids(MemberProcess member, String method) {
    return ID.matcher(post(member, method, "{}").orElse(""))
        .results()
        .map(id -> id.group(1))
        .toList();
  }

  private static Optional<String> post(MemberProcess member, String method, String request) {
    return member.post("/v3/" + method, request, Duration.ofMinutes(1));
  }

  private static Optional<String> revision(String response) {
    return Optional.of(REVISION.matcher(response))
        .filter(Matcher::find)
        .map(found -> found.group(1));
  }
}
