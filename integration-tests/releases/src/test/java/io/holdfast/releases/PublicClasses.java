package io.holdfast.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;

/**
 * The public top-level classes of each artifact, by their names in the sources. {@link Signatures}
 * reads only the jars of the libraries, so it misses a class that packaging relocates, and the
 * artifacts that the libraries depend on.
 */
final class PublicClasses {
  private PublicClasses() {}

  static Facts of(Build build) throws IOException {
    Facts facts = new Facts();
    for (Artifact artifact : Artifact.values()) {
      if (artifact.hasJar()) {
        Path classes = build.root().resolve(artifact.module()).resolve("target/classes");
        facts.put(artifact.id(), Facts.setOf(in(classes)));
      }
    }
    return facts;
  }

  private static Set<String> in(Path folder) throws IOException {
    Set<String> names = new TreeSet<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(PublicClasses::isTopLevelClass).toList()) {
        ClassReader type = new ClassReader(Files.readAllBytes(file));
        String name = type.getClassName().replace('/', '.');
        if ((type.getAccess() & Opcodes.ACC_PUBLIC) != 0 && !Signatures.isInternal(name)) {
          names.add(name);
        }
      }
    }
    return names;
  }

  private static boolean isTopLevelClass(Path file) {
    return file.getFileName().toString().matches("[^$]+\\.class");
  }
}
