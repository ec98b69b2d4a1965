package io.holdfast.server.app;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Merges the jars that client commands need into one jar (ADR 57). Each lookup of a service or an
 * optional class opens every jar on the class path, and with the server's many jars that takes
 * longer than the command itself.
 */
public final class ClientJar {
  /**
   * The start of the names of jars that client commands do not use. A new dependency is included by
   * default; {@code ClientJarIT} fails if a client command needs one of these.
   */
  private static final Pattern NOT_FOR_CLIENTS =
      Pattern.compile(
          "(generated|transformed)-bytecode|io\\.(quarkus|smallrye|micrometer|prometheus)|jakarta"
              + "|io\\.vertx\\.vertx-(?!core)|org\\.(eclipse|jboss|slf4j|wildfly|bitbucket|ow2)"
              + "|com\\.(aayushatharva|networknt|ethlo|google\\.re2j)");

  private static final String SERVICES = "META-INF/services/";
  private static final String TLS_PROBE = "io/grpc/okhttp/internal/Platform.class";
  private static final Pattern UNUSED_ENTRY =
      Pattern.compile("META-INF/.*|module-info\\.class|.*(/|\\.proto|\\.kotlin_\\w+)");
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private ClientJar() {}

  /** Writes the jar, from this JVM's class path, to the file that the one argument names. */
  public static void main(String... arguments) throws IOException {
    String classPath = System.getProperty("java.class.path");
    write(
        Stream.of(classPath.split(File.pathSeparator, -1)).map(Path::of).toList(),
        Path.of(arguments[0]));
  }

  /**
   * Writes the merged jar. The same class path always gives the same bytes, so the class caches of
   * several JVMs can share the jar.
   */
  static void write(List<Path> classPath, Path file) throws IOException {
    Set<String> written = new HashSet<>();
    Map<String, ByteArrayOutputStream> services = new TreeMap<>();
    try (ZipOutputStream merged =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      merged.setLevel(Deflater.BEST_SPEED);
      for (Path jar : classPath) {
        if (!NOT_FOR_CLIENTS.matcher(jar.getFileName().toString()).lookingAt()) {
          copy(jar, merged, written, services);
        }
      }
      for (Map.Entry<String, ByteArrayOutputStream> service : services.entrySet()) {
        begin(merged, service.getKey());
        service.getValue().writeTo(merged);
      }
    }
  }

  private static void copy(
      Path jar,
      ZipOutputStream merged,
      Set<String> written,
      Map<String, ByteArrayOutputStream> services)
      throws IOException {
    try (ZipFile source = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(source.entries())) {
        String name = entry.getName();
        try (InputStream content = source.getInputStream(entry)) {
          if (name.startsWith(SERVICES) && !entry.isDirectory()) {
            ByteArrayOutputStream providers =
                services.computeIfAbsent(name, unused -> new ByteArrayOutputStream());
            content.transferTo(providers);
            providers.write('\n');
          } else if (!UNUSED_ENTRY.matcher(name).matches() && written.add(name)) {
            begin(merged, name);
            merged.write(adapted(name, content.readAllBytes()));
          }
        }
      }
    }
  }

  private static byte[] adapted(String name, byte[] content) {
    if (name.equals(TLS_PROBE)) {
      return withoutTrustStore(content);
    }
    return name.startsWith("picocli/") && name.endsWith(".class")
        ? withStackMaps(content)
        : content;
  }

  /**
   * Keeps gRPC from parsing all certificates of the JVM's trust store just to find out whether the
   * JDK supports ALPN. No connection uses the two contexts that it creates for that. {@code
   * PatchLibraries} does the same for the jars that bundle gRPC.
   */
  private static byte[] withoutTrustStore(byte[] classFile) {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    ClassVisitor patch =
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return new UntrustingProbe(
                super.visitMethod(access, name, descriptor, signature, exceptions));
          }
        };
    new ClassReader(classFile).accept(patch, 0);
    return writer.toByteArray();
  }

  /** Replaces the default context by a new one, and the default trust managers by none. */
  private static final class UntrustingProbe extends MethodVisitor {
    private static final String CONTEXT = "javax/net/ssl/SSLContext";

    UntrustingProbe(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      if (owner.equals(CONTEXT) && name.equals("getDefault")) {
        super.visitLdcInsn("TLS");
        super.visitMethodInsn(
            opcode, owner, "getInstance", "(Ljava/lang/String;)L" + CONTEXT + ";", false);
        return;
      }
      if (owner.equals(CONTEXT) && name.equals("init")) {
        // The last two arguments are the trust managers and the source of randomness.
        super.visitInsn(Opcodes.POP2);
        super.visitInsn(Opcodes.ICONST_0);
        super.visitTypeInsn(Opcodes.ANEWARRAY, "javax/net/ssl/TrustManager");
        super.visitInsn(Opcodes.ACONST_NULL);
      }
      super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }
  }

  /**
   * Upgrades a class file to at least Java 6. picocli is compiled for Java 5, and the JVM caches
   * only classes that have the stack maps of Java 6.
   */
  private static byte[] withStackMaps(byte[] classFile) {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
    ClassVisitor upgrade =
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public void visit(
              int version,
              int access,
              String name,
              String signature,
              String parent,
              String[] interfaces) {
            super.visit(
                Math.max(version, Opcodes.V1_6), access, name, signature, parent, interfaces);
          }
        };
    new ClassReader(classFile).accept(upgrade, ClassReader.SKIP_FRAMES);
    return writer.toByteArray();
  }

  private static void begin(ZipOutputStream merged, String name) throws IOException {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(ENTRY_TIME);
    merged.putNextEntry(entry);
  }
}
