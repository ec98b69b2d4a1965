package io.holdfast.config.core.classfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application may be compiled for a later Java release than ASM knows. */
@Tag("unit")
class InstructionsTest {
  @Test
  void readsAClassFileOfALaterRelease() throws IOException {
    try (InputStream in = CodeWalk.class.getResourceAsStream("CodeWalk.class")) {
      byte[] content = in.readAllBytes();
      content[7] = 120;
      assertEquals(
          ClassFile.of(CodeWalk.class).orElseThrow().methods(), Instructions.methodsOf(content));
    }
  }
}
