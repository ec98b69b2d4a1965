package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.driver.admin.TenantUse;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.KeyContent;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.reserved.CompanionKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds out whether the tenants have room for all revisions. The store checks one at a time. */
final class QuotaCheck {
  private final Connection store;
  private final String root;
  private final Set<String> seenLayers = new HashSet<>();
  private final Map<String, TenantUse> tenants = new HashMap<>();

  /** By application and tenant. */
  private final Map<String, Map<String, Size>> growth = new HashMap<>();

  private record Size(long keys, long bytes) {
    Size plus(Size other) {
      return new Size(keys + other.keys, bytes + other.bytes);
    }

    Size minus(Size other) {
      return new Size(keys - other.keys, bytes - other.bytes);
    }
  }

  QuotaCheck(Connection store, String root) {
    this.store = store;
    this.root = root;
  }

  void add(Comparison one) {
    Map<String, Size> own = growth.computeIfAbsent(one.name(), first -> new HashMap<>());
    List<TenantUse> owners = List.of();
    for (Change change : one.changes().all()) {
      Bytes key = change.key();
      if (seenLayers.add(Layer.of(key.asUtf8(), root).orElseThrow().prefix())) {
        owners =
            Plans.ifAvailable(() -> Administration.of(store).tenants().list(key)).orElse(List.of());
      }
      for (TenantUse owner : owners) {
        if (key.startsWith(owner.tenant().prefix())) {
          tenants.put(owner.tenant().name(), owner);
          own.merge(
              owner.tenant().name(),
              size(key, change.after()).minus(size(key, change.before())),
              Size::plus);
        }
      }
    }
  }

  /** A content type is a key of its own. */
  private static Size size(Bytes key, Optional<KeyContent> content) {
    if (content.isEmpty()) {
      return new Size(0, 0);
    }
    Size own = new Size(1, (long) key.length() + content.get().value().length());
    long typeKey = (long) key.length() + CompanionKey.suffix().length;
    return content
        .get()
        .contentType()
        .map(type -> own.plus(new Size(1, typeKey + type.length())))
        .orElse(own);
  }

  /** Throws a {@link CommandFailure} if the store would refuse one of the revisions. */
  void check(List<List<String>> revisions) {
    Map<String, Size> used = new HashMap<>();
    tenants.forEach((name, use) -> used.put(name, new Size(use.keys(), use.bytes())));
    for (List<String> applications : revisions) {
      Map<String, Size> added = new HashMap<>();
      for (String application : applications) {
        growth.get(application).forEach((name, size) -> added.merge(name, size, Size::plus));
      }
      added.forEach(
          (name, more) -> {
            Size total = used.merge(name, more, Size::plus);
            TenantQuotas quotas = tenants.get(name).tenant().quotas();
            check(name, applications, "keys", more.keys, total.keys, quotas.keys());
            check(name, applications, "bytes", more.bytes, total.bytes, quotas.bytes());
          });
    }
  }

  private static void check(
      String tenant, List<String> applications, String unit, long more, long total, long quota) {
    if (quota > 0 && more > 0 && total > quota) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          TerminalText.line(
              "with the changes up to those of %s, the tenant %s would have %s %s; its quota is %s"
                  .formatted(String.join(", ", applications), tenant, total, unit, quota)),
          "Nothing was changed. Delete keys, or have an administrator raise the quota.");
    }
  }
}
