package io.holdfast.config.internal;

import java.util.regex.Pattern;
import org.eclipse.microprofile.config.spi.ConfigSource;

/** Recognizes the config sources that a runtime makes of configuration files. */
public final class ConfigFiles {
  private static final Pattern FILE =
      Pattern.compile(
          "(Properties|Yaml)ConfigSource\\[source=(jar|file|vfs|wsjar|quarkus):.*"
              // Helidon names a source after its URL.
              + "|(jar|file):.*/(microprofile-config|application)[^/]*\\.(properties|yaml)\\)?");

  private static final String OF_PAYARA =
      "fish.payara.nucleus.microprofile.config.source.PropertiesConfigSource";

  private ConfigFiles() {}

  public static boolean isOne(ConfigSource source) {
    return FILE.matcher(source.getName()).matches()
        || source.getClass().getName().equals(OF_PAYARA);
  }

  /** Returns the location of a configuration file, as far as its source reveals it. */
  public static String locationOf(ConfigSource file) {
    return file.getClass().getName().equals(OF_PAYARA)
        ? "META-INF/microprofile-config.properties"
        : file.getName().replaceFirst("^\\w+\\[source=(.*)]$", "$1");
  }
}
