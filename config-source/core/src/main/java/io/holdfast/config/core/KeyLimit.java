package io.holdfast.config.core;

import io.holdfast.config.core.settings.ConfigSetting;
import java.util.Map;

/** The most keys that an application holds, and the messages for one that has more. */
record KeyLimit(int max) {
  String exceeded(int keys, long revision, long keptRevision) {
    return "the application has "
        + keys
        + " keys at revision "
        + revision
        + ", more than "
        + ConfigSetting.KEYS_MAX.key()
        + "="
        + max
        + " allows; keeping the values of revision "
        + keptRevision;
  }

  Map<String, String> rejection() {
    return Map.of(
        ConfigSetting.KEYS_MAX.key(),
        "the application has more than " + max + " keys; delete some, or raise the limit");
  }
}
