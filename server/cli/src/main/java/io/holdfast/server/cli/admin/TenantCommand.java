package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Roles;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.driver.admin.TenantUse;
import io.holdfast.driver.admin.Tenants;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code holdfast tenant}: manages tenants, the teams that share a store, and their quotas. */
@Command(
    name = "tenant",
    description = "Manage tenants and their quotas.",
    footer = {
      "",
      "Examples:",
      "  holdfast tenant set shop --prefix shop/ --owner shop --bytes 500m",
      "  holdfast tenant list -w table",
      "",
      "A request that exceeds a quota is rejected with the name of that quota."
          + " Other tenants are not affected."
    })
public final class TenantCommand extends Group {
  private static final String TENANT = "TENANT";
  private static final String TENANT_HELP = "The tenant name.";
  private static final List<String> HEADS =
      List.of(
          "NAME",
          "PREFIX",
          "OWNER",
          "KEYS",
          "BYTES",
          "WATCHES",
          "LEASES",
          "REQUESTS PER SECOND",
          "DEFAULT TTL",
          "REFUSED");

  @Command(
      name = "set",
      description = "Create a tenant, or update the given settings of one.",
      footer = {
        "",
        "Examples:",
        "  holdfast tenant set shop --prefix shop/ --owner shop --bytes 500m",
        "  holdfast tenant set shop --requests-per-second 2000",
        "",
        "A new tenant requires --prefix and --owner. If the owner role does not"
            + " exist, it is created with read and write permission on the prefix. The"
            + " prefixes of tenants cannot overlap."
      })
  int set(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = TENANT, description = TENANT_HELP) String name,
      @Mixin QuotaOptions options) {
    options.check();
    return store.ask(
        Action.ofRoot("change", "tenant " + name),
        administration -> {
          Tenant tenant = complete(options.applied(known(administration.tenants(), name)));
          String added = addOwner(administration.roles(), tenant);
          try {
            administration.tenants().set(tenant);
          } catch (HoldfastException failure) {
            // The new role may write the prefix, which can be that of another tenant. The role root
            // cannot be deleted, and has gained nothing.
            if (!added.isEmpty() && !failure.outcomeUnknown() && !tenant.owner().equals("root")) {
              administration.roles().delete(tenant.owner());
            }
            throw failure;
          }
          if (!added.isEmpty()) {
            store.explain(
                "The new role does not see the earlier history of applications. To share it, include a role that does: holdfast role include\n");
          }
          return CommandOutput.line("Tenant " + name + " set" + added, Map.of("tenant", name));
        });
  }

  /**
   * Creates the tenant's owner role with access to its prefix. An existing role is left unchanged.
   */
  private static String addOwner(Roles roles, Tenant tenant) {
    if (roles.get(tenant.owner()).isPresent()) {
      return "";
    }
    roles.add(tenant.owner());
    roles.grantPermission(
        tenant.owner(),
        new Permission(Permission.Kind.READ_WRITE, KeyRange.prefix(tenant.prefix())));
    return "; new role " + tenant.owner() + " may read and write its keys";
  }

  private static Tenant known(Tenants tenants, String name) {
    return tenants.list().stream()
        .map(TenantUse::tenant)
        .filter(tenant -> tenant.name().equals(name))
        .findFirst()
        .orElse(new Tenant(name, Bytes.utf8(""), "", TenantQuotas.NONE, Duration.ZERO));
  }

  private static Tenant complete(Tenant tenant) {
    if (tenant.prefix().isEmpty() || tenant.owner().isEmpty()) {
      throw CommandFailure.usage(
          "tenant " + tenant.name() + " does not exist", "Add --prefix and --owner to create it.");
    }
    return tenant;
  }

  @Command(
      name = "delete",
      description = "Delete a tenant and its quotas. Its keys are kept.",
      footer = {"", "Examples:", "  holdfast tenant delete shop"})
  int delete(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = TENANT, description = TENANT_HELP) String name) {
    return store.ask(
        Action.ofRoot("delete", "tenant " + name),
        all -> {
          all.tenants().delete(name);
          return CommandOutput.line("Tenant " + name + " deleted", Map.of("tenant", name));
        });
  }

  @Command(
      name = "list",
      description = "List the tenants with their usage and quotas.",
      footer = {
        "",
        "Examples:",
        "  holdfast tenant list -w table",
        "",
        "Watches, leases and requests are counted on the member that responds."
      })
  int list(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofUser("list", "the tenants"),
        administration -> {
          List<TenantUse> all = administration.tenants().list();
          return CommandOutput.rows(
              HEADS,
              all.stream().map(TenantCommand::row).toList(),
              Map.of("tenants", all.stream().map(TenantCommand::json).toList()));
        });
  }

  private static List<String> row(TenantUse use) {
    Tenant tenant = use.tenant();
    TenantQuotas quotas = tenant.quotas();
    return List.of(
        tenant.name(),
        tenant.prefix().asUtf8(),
        tenant.owner(),
        of(use.keys(), quotas.keys()),
        of(use.bytes(), quotas.bytes()),
        of(use.watches(), quotas.watches()),
        of(use.leases(), quotas.leases()),
        quotas.requestsPerSecond() == 0 ? "any" : Long.toString(quotas.requestsPerSecond()),
        tenant.defaultTtl().isZero() ? "none" : tenant.defaultTtl().toSeconds() + "s",
        Long.toString(use.refusals()));
  }

  /** Formats a usage as "used of quota", or only the usage if there is no quota. */
  private static String of(long used, long quota) {
    return quota == 0 ? Long.toString(used) : used + " of " + quota;
  }

  private static Map<String, Object> json(TenantUse use) {
    Tenant tenant = use.tenant();
    TenantQuotas quotas = tenant.quotas();
    return JsonText.object(
        "name",
        tenant.name(),
        "prefix",
        tenant.prefix(),
        "owner",
        tenant.owner(),
        "default_ttl",
        tenant.defaultTtl().toSeconds(),
        "quotas",
        JsonText.object(
            "keys",
            quotas.keys(),
            "bytes",
            quotas.bytes(),
            "watches",
            quotas.watches(),
            "leases",
            quotas.leases(),
            "requests_per_second",
            quotas.requestsPerSecond()),
        "use",
        JsonText.object(
            "keys",
            use.keys(),
            "bytes",
            use.bytes(),
            "watches",
            use.watches(),
            "leases",
            use.leases(),
            "requests",
            use.requests(),
            "refusals",
            use.refusals()));
  }
}
