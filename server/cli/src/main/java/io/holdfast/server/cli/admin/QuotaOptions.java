package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.server.input.Quantity;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options that set a tenant's attributes and quotas. Those that are not given stay unchanged.
 */
final class QuotaOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--prefix", paramLabel = "prefix", description = "Key prefix of the tenant.")
  private String prefix;

  @Option(
      names = "--owner",
      paramLabel = "role",
      description = "Role whose users belong to the tenant.")
  private String owner;

  @Option(
      names = "--keys",
      paramLabel = "number",
      description = "Maximum number of keys; 0 for no limit.")
  private Long keys;

  @Option(
      names = "--bytes",
      paramLabel = "size",
      description = "Maximum size of keys and values, such as 500m or 2g; 0 for no limit.")
  private String bytes;

  @Option(
      names = "--watches",
      paramLabel = "number",
      description = "Maximum number of watches per member; 0 for no limit.")
  private Long watches;

  @Option(
      names = "--leases",
      paramLabel = "number",
      description = "Maximum number of leases per member; 0 for no limit.")
  private Long leases;

  @Option(
      names = "--requests-per-second",
      paramLabel = "number",
      description = "Maximum request rate per member; 0 for no limit.")
  private Long requestsPerSecond;

  @Option(
      names = "--default-ttl",
      paramLabel = "duration",
      description = "TTL of keys written without a lease, such as 30m or 7d; 0s for no expiry.")
  private String defaultTtl;

  /**
   * Checks that the quota options are well-formed and not negative. Needs no connection to the
   * store.
   */
  void check() {
    read(bytes, Quantity::bytes);
    read(defaultTtl, Quantity::time);
    for (Long number : new Long[] {keys, watches, leases, requestsPerSecond}) {
      if (number != null && number < 0) {
        throw new ParameterException(
            spec.commandLine(),
            number + " is not a valid quota; use a positive number, or 0 for no limit");
      }
    }
  }

  /** Returns the tenant with the given options applied. */
  Tenant applied(Tenant before) {
    TenantQuotas quotas = before.quotas();
    return new Tenant(
        before.name(),
        prefix == null ? before.prefix() : Bytes.utf8(prefix),
        owner == null ? before.owner() : owner,
        new TenantQuotas(
            given(keys, quotas.keys()),
            bytes == null ? quotas.bytes() : read(bytes, Quantity::bytes),
            given(watches, quotas.watches()),
            given(leases, quotas.leases()),
            given(requestsPerSecond, quotas.requestsPerSecond())),
        defaultTtl == null ? before.defaultTtl() : read(defaultTtl, Quantity::time));
  }

  private static long given(Long number, long otherwise) {
    return number == null ? otherwise : number;
  }

  private <T> T read(String text, Function<String, T> reader) {
    try {
      return text == null ? null : reader.apply(text);
    } catch (IllegalArgumentException unusable) {
      throw new ParameterException(spec.commandLine(), unusable.getMessage());
    }
  }
}
