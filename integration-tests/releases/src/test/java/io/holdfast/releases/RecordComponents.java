package io.holdfast.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.RecordComponentVisitor;

/**
 * Finds the components that were added to a released record. SigTest allows them, but a record
 * pattern of an application no longer compiles.
 */
final class RecordComponents {
  private RecordComponents() {}

  /** Returns one line for each component whose accessor no release has. */
  static List<String> added(Build build) throws IOException {
    List<String> added = new ArrayList<>();
    for (Artifact library : Artifact.LIBRARIES) {
      Path classes = build.root().resolve(library.module()).resolve("target/classes");
      for (Map.Entry<String, Set<String>> type : releasedMethods(library).entrySet()) {
        Path file = classes.resolve(type.getKey().replace('.', '/') + ".class");
        // SigTest reports a class that is lost.
        if (Files.exists(file)) {
          componentsOf(file).stream()
              .filter(name -> !type.getValue().contains(name + "()"))
              .forEach(name -> added.add(type.getKey() + " has the new component " + name));
        }
      }
    }
    return added;
  }

  private static Map<String, Set<String>> releasedMethods(Artifact library) throws IOException {
    Map<String, Set<String>> types = new TreeMap<>();
    for (Release release : Release.all()) {
      Path file = release.signatures(library);
      Set<String> methods = new HashSet<>();
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        if (line.startsWith("CLSS ")) {
          methods = types.computeIfAbsent(Signatures.className(line), first -> new HashSet<>());
        } else if (line.startsWith("meth ")) {
          methods.add(line.substring(line.lastIndexOf(' ') + 1));
        }
      }
    }
    return types;
  }

  private static List<String> componentsOf(Path file) throws IOException {
    List<String> names = new ArrayList<>();
    ClassVisitor collector =
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public RecordComponentVisitor visitRecordComponent(
              String name, String descriptor, String signature) {
            names.add(name);
            return null;
          }
        };
    new ClassReader(Files.readAllBytes(file)).accept(collector, ClassReader.SKIP_CODE);
    return names;
  }
}
