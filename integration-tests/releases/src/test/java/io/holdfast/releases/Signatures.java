package io.holdfast.releases;

import com.sun.tdk.signaturetest.Setup;
import com.sun.tdk.signaturetest.SignatureTest;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.TypePath;

/** The public API of a library, recorded and checked by SigTest. */
final class Signatures {
  private static final Pattern NOT_PUBLIC =
      Pattern.compile(
          ".*\\.(internal|shaded)(\\..*)?|io\\.holdfast\\.config\\.(core|inject)(\\..*)?");

  /** It logs the whole class path at each run. */
  private static final Logger TOOL_LOG = Logger.getLogger(SignatureTest.class.getName());

  private static Path plainJunit;

  static {
    TOOL_LOG.setLevel(Level.WARNING);
  }

  private Signatures() {}

  /** Whether the promise leaves out the package or class with this name. */
  static boolean isInternal(String name) {
    return NOT_PUBLIC.matcher(name).matches();
  }

  /** Writes the signature file, unless the library has no public classes. */
  static void record(Build build, Artifact library, Path file) throws IOException {
    Set<String> packages = library.hasJar() ? publicPackages(build.jar(library)) : Set.of();
    if (packages.isEmpty()) {
      return;
    }
    Files.createDirectories(file.getParent());
    StringWriter report = new StringWriter();
    Setup setup = new Setup();
    List<String> arguments = arguments(build, library, "", packages, file);
    setup.run(arguments.toArray(String[]::new), new PrintWriter(report, true), null);
    if (!setup.isPassed()) {
      throw new IllegalStateException("SigTest cannot record " + library.id() + ":\n" + report);
    }
    // The names of private fields and classes differ between JDKs, and are not API.
    List<String> lines =
        Files.readAllLines(file).stream().filter(line -> !line.matches("h(fds|cls) .*")).toList();
    Files.writeString(file, String.join("\n", lines).strip() + "\n");
  }

  /**
   * What breaks source or binary compatibility with the signature file, in any of the library's
   * jars. One at a time, because SigTest keeps its state in static fields.
   */
  static synchronized List<String> broken(Build build, Artifact library, Path file)
      throws IOException {
    Set<String> breaks = new LinkedHashSet<>();
    for (String suffix : library.jarSuffixes()) {
      for (String mode : List.of("src", "bin")) {
        List<String> arguments = arguments(build, library, suffix, recordedPackages(file), file);
        arguments.addAll(List.of("-Backward", "-CheckValue", "-Mode", mode));
        breaks.addAll(check(arguments));
      }
    }
    breaks.addAll(brokenAnnotations(build, library, file));
    return List.copyOf(breaks);
  }

  private static List<String> brokenAnnotations(Build build, Artifact library, Path file)
      throws IOException {
    List<String> released = Files.readAllLines(file);
    if (!AnnotationTypes.anyIn(released)) {
      return List.of();
    }
    Path present = Files.createTempFile(library.id(), ".sig");
    try {
      record(build, library, present);
      return AnnotationTypes.broken(released, Files.readAllLines(present));
    } finally {
      Files.deleteIfExists(present);
    }
  }

  private static List<String> check(List<String> arguments) {
    StringWriter report = new StringWriter();
    SignatureTest test = new SignatureTest();
    test.run(arguments.toArray(String[]::new), new PrintWriter(report, true), null);
    // Errors begin with their rule, as in "E1.2 - API type removed"; warnings with "warn:".
    List<String> errors =
        report.toString().lines().map(String::strip).filter(line -> line.startsWith("\"")).toList();
    if (errors.isEmpty() && !test.isPassed()) {
      throw new IllegalStateException("SigTest failed: " + test + "\n" + report);
    }
    return errors.stream().map(Signatures::reworded).toList();
  }

  /** SigTest says "API type removed" of members too, and of what is only no longer public. */
  static String reworded(String error) {
    return error.replaceFirst("^\"E[\\d.]+ - API type removed\" : (.*)", "$1 is lost");
  }

  private static List<String> arguments(
      Build build, Artifact library, String suffix, Collection<String> packages, Path file)
      throws IOException {
    Path jar = build.jar(library, suffix);
    // The starter has its own copies of classes of the other libraries, which would hide their
    // loss.
    List<Path> jars =
        library == Artifact.SPRING_BOOT_STARTER
            ? List.of(jar)
            : List.of(
                jar, build.jar(Artifact.DRIVER), build.jar(Artifact.CONFIG_SOURCE), plainJunit());
    List<String> arguments = new ArrayList<>(List.of("-Static", "-BootCP", "17"));
    arguments.addAll(List.of("-Classpath", Build.classPathWith(jars)));
    arguments.addAll(List.of("-FileName", file.toString()));
    packages.forEach(name -> arguments.addAll(List.of("-PackageWithoutSubpackages", name)));
    return arguments;
  }

  /**
   * JUnit's API, on which holdfast-testing builds, without the type annotations of its methods:
   * SigTest 2.6 cannot parse those.
   */
  private static synchronized Path plainJunit() throws IOException {
    if (plainJunit == null) {
      Path copy = Files.createTempFile("junit-api", ".jar");
      copy.toFile().deleteOnExit();
      try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(copy))) {
        for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
          if (jar.contains("junit-jupiter-api") || jar.contains("junit-platform-commons")) {
            copyWithoutTypeAnnotations(jar, out);
          }
        }
      }
      plainJunit = copy;
    }
    return plainJunit;
  }

  private static void copyWithoutTypeAnnotations(String jar, ZipOutputStream out)
      throws IOException {
    try (ZipFile in = new ZipFile(jar)) {
      for (ZipEntry entry : in.stream().toList()) {
        if (entry.getName().matches("org/junit/.*\\.class")) {
          out.putNextEntry(new ZipEntry(entry.getName()));
          out.write(withoutTypeAnnotations(new ClassReader(in.getInputStream(entry))));
        }
      }
    }
  }

  private static byte[] withoutTypeAnnotations(ClassReader type) {
    ClassWriter writer = new ClassWriter(0);
    type.accept(
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            MethodVisitor copy = super.visitMethod(access, name, descriptor, signature, exceptions);
            return new MethodVisitor(Opcodes.ASM9, copy) {
              @Override
              public AnnotationVisitor visitTypeAnnotation(
                  int reference, TypePath path, String annotation, boolean visible) {
                return null;
              }
            };
          }
        },
        0);
    return writer.toByteArray();
  }

  private static Set<String> publicPackages(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return publicPackagesOf(
          zip.stream()
              .map(ZipEntry::getName)
              .filter(name -> name.endsWith(".class"))
              .map(name -> name.substring(0, name.lastIndexOf('.')).replace('/', '.'))
              .toList());
    }
  }

  /** From the file and not the jar, so that a package that is gone as a whole is missed. */
  private static Set<String> recordedPackages(Path file) throws IOException {
    return publicPackagesOf(
        Files.readAllLines(file).stream()
            .filter(line -> line.startsWith("CLSS "))
            .map(Signatures::className)
            .toList());
  }

  /** Returns the name in a line of a signature file that begins with {@code CLSS}. */
  static String className(String line) {
    return line.replaceFirst("<.*", "").replaceFirst(".* ", "");
  }

  private static Set<String> publicPackagesOf(List<String> classNames) {
    Set<String> packages = new TreeSet<>();
    classNames.stream()
        .filter(name -> name.startsWith("io.holdfast."))
        .map(name -> name.substring(0, name.lastIndexOf('.')))
        .filter(name -> !isInternal(name))
        .forEach(packages::add);
    return packages;
  }
}
