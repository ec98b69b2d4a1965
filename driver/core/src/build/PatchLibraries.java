import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Disables four features of the relocated libraries in a jar, for which they have no option. Fails
 * if a new version of a library no longer has one of the calls.
 */
final class PatchLibraries {
  private static final String SSL_CONTEXT = "javax/net/ssl/SSLContext";

  private PatchLibraries() {}

  public static void main(String[] arguments) throws IOException {
    try (FileSystem jar = FileSystems.newFileSystem(Path.of(arguments[0]))) {
      // gRPC's frame log contains passwords, tokens and values.
      for (String type :
          List.of(
              "okhttp/OkHttpFrameLogger",
              "framed/Http2$Reader",
              "framed/Http2$Writer",
              "framed/Http2$ContinuationSource")) {
        replaceCalls(jar, type, "isLoggable", Opcodes.POP2, Opcodes.ICONST_0);
      }
      // The driver then needs no reflection to disable it.
      replaceCalls(jar, "channel/FrameLogging", "transportLogsFrames", Opcodes.ICONST_0);
      // From Java 24, sun.misc.Unsafe causes a warning. Without it, protobuf uses plain arrays.
      replaceCalls(jar, "protobuf/UnsafeUtil", "getUnsafe", Opcodes.ACONST_NULL);
      // To print a message, protobuf looks up all its accessors by name, and shrinking removes
      // most of them. The text would also contain passwords and values.
      removeToString(jar, "protobuf/AbstractMessage");
      removeToString(jar, "protobuf/AbstractMessage$Builder");
      skipTrustStore(jar, "okhttp/internal/Platform");
    }
  }

  /**
   * Keeps gRPC from parsing all certificates of the JVM's trust store just to find out whether the
   * JDK supports ALPN. No connection uses the two contexts that it creates for that. The default
   * context becomes a new one, and the other gets no trust managers.
   */
  private static void skipTrustStore(FileSystem jar, String type) throws IOException {
    Path file = find(jar, type);
    ClassNode node = read(file);
    int found = 0;
    for (MethodNode method : node.methods) {
      InsnList code = method.instructions;
      for (AbstractInsnNode instruction : code.toArray()) {
        if (instruction instanceof MethodInsnNode call && call.owner.equals(SSL_CONTEXT)) {
          if (call.name.equals("getDefault")) {
            code.insertBefore(call, new LdcInsnNode("TLS"));
            call.name = "getInstance";
            call.desc = "(Ljava/lang/String;)L" + SSL_CONTEXT + ";";
            found++;
          } else if (call.name.equals("init")) {
            // The last two arguments are the trust managers and the source of randomness.
            code.insertBefore(call, new InsnNode(Opcodes.POP2));
            code.insertBefore(call, new InsnNode(Opcodes.ICONST_0));
            code.insertBefore(call, new TypeInsnNode(Opcodes.ANEWARRAY, "javax/net/ssl/TrustManager"));
            code.insertBefore(call, new InsnNode(Opcodes.ACONST_NULL));
            found++;
          }
        }
      }
    }
    if (found != 2) {
      throw new IllegalStateException(file + " creates other contexts; update this patch");
    }
    write(node, file);
  }

  /** Replaces each call of a method in one class by instructions that leave a constant. */
  private static void replaceCalls(FileSystem jar, String type, String called, int... opcodes)
      throws IOException {
    Path file = find(jar, type);
    ClassNode node = read(file);
    boolean found = false;
    for (MethodNode method : node.methods) {
      for (AbstractInsnNode instruction : method.instructions.toArray()) {
        if (instruction instanceof MethodInsnNode call && call.name.equals(called)) {
          for (int opcode : opcodes) {
            method.instructions.insertBefore(call, new InsnNode(opcode));
          }
          method.instructions.remove(call);
          found = true;
        }
      }
    }
    if (!found) {
      throw new IllegalStateException(file + " does not call " + called + "; update this patch");
    }
    write(node, file);
  }

  /** Lets a class inherit toString from Object. */
  private static void removeToString(FileSystem jar, String type) throws IOException {
    Path file = find(jar, type);
    ClassNode node = read(file);
    if (!node.methods.removeIf(method -> method.name.equals("toString"))) {
      throw new IllegalStateException(file + " has no toString; update this patch");
    }
    write(node, file);
  }

  private static ClassNode read(Path file) throws IOException {
    ClassNode node = new ClassNode();
    new ClassReader(Files.readAllBytes(file)).accept(node, 0);
    return node;
  }

  private static void write(ClassNode node, Path file) throws IOException {
    ClassWriter writer = new ClassWriter(0);
    node.accept(writer);
    FileTime modified = Files.getLastModifiedTime(file);
    Files.write(file, writer.toByteArray());
    Files.setLastModifiedTime(file, modified);
  }

  private static Path find(FileSystem jar, String type) throws IOException {
    try (Stream<Path> files = Files.walk(jar.getPath("/io/holdfast"))) {
      return files
          .filter(file -> file.endsWith(type + ".class"))
          .findFirst()
          .orElseThrow(() -> new IllegalStateException(type + " is missing; update this patch"));
    }
  }
}
