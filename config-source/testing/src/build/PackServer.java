import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Writes the packaged server into one zip file in which nothing is compressed, not even the classes
 * in its jars. The library's jar then compresses all classes as one stream, which takes a third
 * less space than compressing each of them.
 */
final class PackServer {
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private PackServer() {}

  /** Takes the server's folder and the file to write. */
  public static void main(String... arguments) throws IOException {
    Path server = Path.of(arguments[0]);
    Path archive = Path.of(arguments[1]);
    List<Path> files;
    try (Stream<Path> all = Files.walk(server)) {
      files = all.filter(Files::isRegularFile).sorted().toList();
    }
    Files.createDirectories(archive.getParent());
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(archive)))) {
      for (Path file : files) {
        String name = server.relativize(file).toString().replace('\\', '/');
        if (!name.endsWith(".txt")) {
          store(out, name, name.endsWith(".jar") ? uncompressed(file) : Files.readAllBytes(file));
        }
      }
    }
  }

  private static byte[] uncompressed(Path jar) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipFile in = new ZipFile(jar.toFile());
        ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (ZipEntry entry : Collections.list(in.entries())) {
        try (InputStream content = in.getInputStream(entry)) {
          store(out, entry.getName(), content.readAllBytes());
        }
      }
    }
    return bytes.toByteArray();
  }

  private static void store(ZipOutputStream out, String name, byte[] content) throws IOException {
    CRC32 checksum = new CRC32();
    checksum.update(content);
    ZipEntry entry = new ZipEntry(name);
    entry.setMethod(ZipEntry.STORED);
    entry.setSize(content.length);
    entry.setCrc(checksum.getValue());
    entry.setTimeLocal(ENTRY_TIME);
    out.putNextEntry(entry);
    out.write(content);
  }
}
