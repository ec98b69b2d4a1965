package io.holdfast.runtimes;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Builds a JAR, WAR or EAR from the packages under {@code io.holdfast.modules}. */
final class Archive {
  private final Map<String, byte[]> entries = new TreeMap<>();
  private final String classes;

  private Archive(String classes) {
    this.classes = classes;
  }

  static Archive ear() {
    return new Archive("");
  }

  static Archive jar(String name) throws IOException {
    return new Archive("").withPackage(name).with("META-INF/beans.xml", "");
  }

  static Archive war(String name) throws IOException {
    return new Archive("WEB-INF/classes/").withPackage(name).with("WEB-INF/beans.xml", "");
  }

  /** The JAR of the ConfigSource, as the build has packaged it. */
  static Path library() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("target/ways/WEB-INF/lib").toAbsolutePath())) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("holdfast-config-source"))
          .findAny()
          .orElseThrow();
    }
  }

  private Archive withPackage(String name) throws IOException {
    String folder = "io/holdfast/modules/" + name + "/";
    try (Stream<Path> files = Files.list(Path.of("target/test-classes", folder))) {
      for (Path file : files.toList()) {
        entries.put(classes + folder + file.getFileName(), Files.readAllBytes(file));
      }
    }
    return this;
  }

  Archive withLibraryIn(String folder) throws IOException {
    entries.put(folder + "/holdfast-config-source.jar", Files.readAllBytes(library()));
    return this;
  }

  Archive withProperties(String text) {
    return with(classes + "META-INF/microprofile-config.properties", text);
  }

  Archive with(String name, String text) {
    entries.put(name, text.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  Archive with(String name, Archive inner) throws IOException {
    entries.put(name, inner.bytes());
    return this;
  }

  byte[] bytes() throws IOException {
    Map<String, byte[]> all = new TreeMap<>(entries);
    for (String name : entries.keySet()) {
      for (int slash = name.indexOf('/'); slash > 0; slash = name.indexOf('/', slash + 1)) {
        all.put(name.substring(0, slash + 1), new byte[0]);
      }
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> entry : all.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue());
      }
    }
    return bytes.toByteArray();
  }
}
