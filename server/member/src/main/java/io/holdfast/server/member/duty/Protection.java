package io.holdfast.server.member.duty;

import io.holdfast.server.crypto.EncryptionRules;
import io.holdfast.server.member.replica.MemberContext;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The current state of authentication and encryption, for comparison with the bootstrap flags.
 *
 * @param keysUsed 0 if the cluster has never used encryption
 */
public record Protection(boolean authentication, boolean encryptsAll, long keysUsed) {
  /** The commands that encrypt existing values, and erase their plaintext. */
  public static final String REWRITE =
      "run `holdfast encryption rewrite \"\"`, and then `holdfast defrag --erase`";

  public static final String AUTHENTICATION = "holdfast_auth_enabled";
  public static final String ENCRYPTS_ALL = "holdfast_encryption_all_values";
  public static final String KEYS_USED = "holdfast_encryption_keys_used";

  public static Protection of(MemberContext member) {
    EncryptionRules rules = member.config().encryption().rules();
    return new Protection(
        member.applier().auth().isEnabled(), rules.coverAllKeys(), rules.keyIds().size());
  }

  /**
   * Reads the state of authentication and encryption from a member's metrics. Returns empty if the
   * response lacks those metrics, as a refusal does.
   *
   * @param text the response of {@code /metrics}
   * @param gauge returns the value of the metric with a given name
   */
  public static Optional<Protection> fromMetrics(String text, ToLongFunction<String> gauge) {
    return text.contains(KEYS_USED)
        ? Optional.of(
            new Protection(
                gauge.applyAsLong(AUTHENTICATION) > 0,
                gauge.applyAsLong(ENCRYPTS_ALL) > 0,
                gauge.applyAsLong(KEYS_USED)))
        : Optional.empty();
  }
}
