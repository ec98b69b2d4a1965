package io.holdfast.scenarios.everyday;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * The ordinary situations of the command line. They take nearly as long as all those of {@link
 * EverydayIT}, and so begin beside them.
 */
@Tag("process")
@Tag("everyday-commands")
@Order(1)
class EverydayCommandsIT {
  @TestFactory
  Stream<DynamicTest> commandLine() {
    return EverydaySituations.situations("command-line");
  }

  @TestFactory
  Stream<DynamicTest> files() {
    return EverydaySituations.situations("files");
  }
}
