package io.holdfast.config.internal;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/**
 * Loads in advance the classes that are needed to close a connection. If a web module fails to
 * start, Payara stops its class loader before it sends any event, so they could not be loaded then.
 */
final class Preloading {
  private static final System.Logger LOG = System.getLogger(Preloading.class.getName());
  private static final Pattern BUNDLED = Pattern.compile("(.*/(?:shaded|core)/.*)\\.class");

  private Preloading() {}

  static void loadBundledClasses() {
    URL own = Preloading.class.getProtectionDomain().getCodeSource().getLocation();
    try (ZipFile jar = new ZipFile(Path.of(own.toURI()).toFile())) {
      jar.stream()
          .map(entry -> BUNDLED.matcher(entry.getName()))
          .filter(Matcher::matches)
          .forEach(file -> load(file.group(1).replace('/', '.')));
    } catch (IOException | URISyntaxException | RuntimeException unreadable) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot read "
              + own
              + "; if this deployment fails, its connection stays until the server restarts",
          unreadable);
    }
  }

  private static void load(String name) {
    try {
      Class.forName(name, false, Preloading.class.getClassLoader());
    } catch (ClassNotFoundException | LinkageError optional) {
      LOG.log(System.Logger.Level.TRACE, "{0} needs a library that is absent", name);
    }
  }
}
