package io.holdfast.driver.packed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Drivers;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class NativeImageFilesTest {
  @Test
  void nameWhatThereIs() throws IOException {
    assertEquals(List.of(), NativeImageFiles.unknownNames(Drivers.class.getClassLoader()));
  }
}
