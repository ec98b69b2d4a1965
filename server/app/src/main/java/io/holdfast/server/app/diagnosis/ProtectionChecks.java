package io.holdfast.server.app.diagnosis;

import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.duty.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares the bootstrap flags with the authentication and encryption that are in effect. */
public final class ProtectionChecks {
  private static final String ENCRYPTION = "encryption";
  private static final String ADD = "run `holdfast encryption add \"\"`, ";

  private ProtectionChecks() {}

  /**
   * Reports whether authentication and encryption are enabled as the bootstrap flags require.
   * {@code state} is empty if the running member does not report their state.
   */
  public static List<Finding> findings(BootstrapOptions settings, Optional<Protection> state) {
    if (!settings.requiresAuthentication()) {
      return List.of();
    }
    if (state.isEmpty()) {
      return List.of(
          new Finding(
              Weight.NOTE,
              "security",
              "the running member does not report its state here, so it was not compared with the"
                  + " settings: run `holdfast auth status` and `holdfast encryption status`"));
    }
    List<Finding> findings = new ArrayList<>();
    findings.add(
        state.get().authentication()
            ? new Finding(Weight.FINE, "authentication", "enabled")
            : new Finding(
                Weight.WRONG,
                "authentication",
                "disabled, although --initial-root-password-file is set: set it on all members, and"
                    + " restart them"));
    if (settings.encryption()) {
      findings.add(encryption(state.get()));
    }
    return findings;
  }

  private static Finding encryption(Protection state) {
    if (state.encryptsAll()) {
      return new Finding(Weight.FINE, ENCRYPTION, "all new values are encrypted");
    }
    if (state.keysUsed() == 0) {
      return new Finding(
          Weight.WRONG,
          ENCRYPTION,
          "no value is encrypted, although --initial-encryption is set: "
              + ADD
              + Protection.REWRITE);
    }
    return new Finding(
        Weight.NOTE,
        ENCRYPTION,
        "--initial-encryption is set, but an administrator has disabled encryption or limited it to"
            + " some prefixes. If that is intended, set it to false. Otherwise "
            + ADD
            + Protection.REWRITE);
  }
}
