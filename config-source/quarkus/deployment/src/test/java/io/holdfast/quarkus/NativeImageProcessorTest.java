package io.holdfast.quarkus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigWatch;
import io.quarkus.deployment.builditem.nativeimage.ServiceProviderBuildItem;
import io.quarkus.paths.PathTree;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the metadata against the shaded jar, which exists only after packaging. */
@Tag("process")
class NativeImageProcessorTest {
  private static final String CONFIG = "io.holdfast.config.";

  @Test
  void findsRuntimeStateAndMessages() throws URISyntaxException {
    Set<String> initialized = new TreeSet<>();
    Set<String> reflective = new TreeSet<>();
    NativeImageProcessor.scan(
        jar(),
        item -> initialized.add(item.getClassName()),
        item -> reflective.addAll(item.getClassNames()));

    for (String name :
        List.of(
            "shaded.formats.saved.SavedValuesEnvelope",
            "HoldfastConfigSource",
            "shaded.grpc.internal.RetriableStream",
            "shaded.google.protobuf.UnsafeUtil",
            "shaded.driver.internal.KeyTraces")) {
      assertTrue(initialized.contains(CONFIG + name), name + " is not in " + initialized);
    }
    // Quarkus instantiates it while the image is built.
    assertFalse(initialized.contains(CONFIG + "HoldfastConfigSourceProvider"));
    assertTrue(reflective.stream().anyMatch(name -> name.endsWith("RangeRequest$Builder")));
  }

  @Test
  void registersEveryShadedService() throws URISyntaxException {
    Set<String> missing = new TreeSet<>();
    jar().walk(entry -> missing.add(entry.getRelativePath("/")));
    missing.removeIf(file -> !file.startsWith("META-INF/services/" + CONFIG));
    for (ServiceProviderBuildItem service : new NativeImageProcessor().services()) {
      assertFalse(service.providers().isEmpty(), service.serviceDescriptorFile());
      missing.remove(service.serviceDescriptorFile());
    }
    assertEquals(Set.of(), missing);
  }

  @Test
  void inspectedClassesExist() {
    for (String name : NativeImageProcessor.INSPECTED) {
      assertNotNull(getClass().getResource("/" + name.replace('.', '/') + ".class"), name);
    }
  }

  private static PathTree jar() throws URISyntaxException {
    return PathTree.ofDirectoryOrArchive(
        Path.of(ConfigWatch.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
  }
}
