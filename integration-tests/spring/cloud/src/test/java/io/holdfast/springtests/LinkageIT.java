package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * The starter is compiled against one version of Boot; each method that it calls exists in this
 * one.
 */
@Tag("process")
@Tag("contract")
class LinkageIT {
  @Test
  void everyCallOfSpringLinks() throws IOException, ClassNotFoundException {
    Map<String, Set<String>> calls = new TreeMap<>();
    MethodVisitor collector =
        new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
          @Override
          public void visitMethodInsn(
              int opcode, String owner, String name, String descriptor, boolean isInterface) {
            // Each version has its own health indicator.
            if (owner.startsWith("org/springframework/") && !owner.contains("/health/")) {
              calls
                  .computeIfAbsent(owner.replace('/', '.'), first -> new TreeSet<>())
                  .add(name + descriptor);
            }
          }
        };
    for (Resource file :
        new PathMatchingResourcePatternResolver()
            .getResources("classpath*:io/holdfast/spring/internal/**/*.class")) {
      new ClassReader(file.getContentAsByteArray())
          .accept(
              new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                @Override
                public MethodVisitor visitMethod(
                    int access,
                    String name,
                    String descriptor,
                    String signature,
                    String[] exceptions) {
                  return collector;
                }
              },
              0);
    }
    assertTrue(calls.containsKey(Binder.class.getName()));
    for (Map.Entry<String, Set<String>> owner : calls.entrySet()) {
      Class<?> type = Class.forName(owner.getKey(), false, getClass().getClassLoader());
      Stream.of(type.getDeclaredConstructors())
          .forEach(one -> owner.getValue().remove("<init>" + Type.getConstructorDescriptor(one)));
      Stream.of(type.getMethods(), type.getDeclaredMethods(), Object.class.getMethods())
          .flatMap(Stream::of)
          .forEach(one -> owner.getValue().remove(one.getName() + Type.getMethodDescriptor(one)));
    }
    calls.values().removeIf(Set::isEmpty);
    assertEquals(Map.of(), calls);
  }
}
