package io.holdfast.config.core.schema;

import io.holdfast.config.core.keys.Layers;

/**
 * The application and the keys that a schema is for.
 *
 * @param version empty if the application has none
 */
public record SchemaTarget(String application, String version, Layers layers, boolean documents) {
  /** The message for a setting that asks for a schema where there is no target. */
  public static String needsName(String setting) {
    return setting + " needs an application name; set holdfast.config.application";
  }

  /** The application's layer without a profile, such as {@code config/shop/}. */
  public String prefix() {
    return layers.prefixes().get(layers.profiles().size()).asUtf8();
  }
}
