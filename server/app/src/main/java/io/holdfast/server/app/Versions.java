package io.holdfast.server.app;

import io.holdfast.server.app.flag.Flags;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** The version of this program, as the build wrote it, and of the API it speaks. */
final class Versions {
  private static final String RESOURCE = "/io/holdfast/server/version.properties";

  private Versions() {}

  /** The product's own version. */
  static String product() {
    return value(load(), "version", "unversioned");
  }

  /** The Git commit of the build, with {@code -dirty} if there were uncommitted changes. */
  static String commit() {
    return commit(load());
  }

  static String commit(Properties build) {
    boolean dirty = Boolean.parseBoolean(build.getProperty("dirty"));
    return value(build, "commit", "unknown") + (dirty ? "-dirty" : "");
  }

  /** Maven leaves the placeholder in the file if it has no value for it. */
  private static String value(Properties build, String name, String fallback) {
    String value = build.getProperty(name, "");
    return value.isEmpty() || value.startsWith("$") ? fallback : value;
  }

  private static Properties load() {
    Properties properties = new Properties();
    try (InputStream resource = Versions.class.getResourceAsStream(RESOURCE)) {
      if (resource != null) {
        properties.load(resource);
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return properties;
  }

  /** The lines of {@code --version}; scripts that know etcd look for the second. */
  static final class Provider implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {
        "Holdfast Version: " + product(),
        "etcd Version: " + Flags.REPORTED_ETCD_VERSION.defaultValue(),
        "Java Version: " + Runtime.version(),
        "Git SHA: " + commit()
      };
    }
  }
}
