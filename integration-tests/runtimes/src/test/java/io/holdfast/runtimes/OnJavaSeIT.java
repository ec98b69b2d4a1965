package io.holdfast.runtimes;

import org.junit.jupiter.api.Tag;

/** The portable application on Java SE, with Weld and SmallRye Config. */
@Tag("process")
@Tag("monitoring-and-frameworks")
class OnJavaSeIT extends MappingCases {
  OnJavaSeIT() {
    super(ServerRuntime.JAVA_SE);
  }
}
