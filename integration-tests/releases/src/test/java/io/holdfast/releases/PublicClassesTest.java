package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

@Tag("unit")
class PublicClassesTest {
  @TempDir Path directory;

  @Test
  void reportsOnlyLostPublicClassesOutsideInternalPackages() throws IOException {
    Build released = emptyBuild("released");
    addClass(released, "io/holdfast/config/SpringStore", Opcodes.ACC_PUBLIC);
    addClass(released, "io/holdfast/config/PackagePrivate", 0);
    addClass(released, "io/holdfast/config/core/LiveStore", Opcodes.ACC_PUBLIC);
    addClass(released, "io/holdfast/spring/internal/Helper", Opcodes.ACC_PUBLIC);
    Build present = emptyBuild("present");
    addClass(present, "io/holdfast/spring/internal/SpringStore", Opcodes.ACC_PUBLIC);

    assertEquals(
        List.of("holdfast-spring-boot-starter: io.holdfast.config.SpringStore is lost"),
        PublicClasses.of(released).brokenIn(PublicClasses.of(present)));
  }

  private Build emptyBuild(String name) throws IOException {
    Path root = directory.resolve(name);
    for (Artifact artifact : Artifact.values()) {
      Files.createDirectories(root.resolve(artifact.module()).resolve("target/classes"));
    }
    return new Build(root);
  }

  private static void addClass(Build build, String name, int access) throws IOException {
    ClassWriter type = new ClassWriter(0);
    type.visit(Opcodes.V17, access, name, null, "java/lang/Object", null);
    Path file = build.root().resolve("config-source/spring/target/classes/" + name + ".class");
    Files.createDirectories(file.getParent());
    Files.write(file, type.toByteArray());
  }
}
