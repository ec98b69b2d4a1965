package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An empty value is no deletion: it hides the default, and most types cannot be made from it. */
@Tag("process")
@Tag("library-features")
class EmptyValueTest extends ContainerWithStore {
  @ApplicationScoped
  static class Readers {
    @Inject Config config;

    @Inject
    @ConfigProperty(name = "limit", defaultValue = "1")
    Provider<Integer> limit;

    @Inject
    @ConfigProperty(name = "ports", defaultValue = "1")
    Supplier<List<Integer>> ports;

    @Inject
    @ConfigProperty(name = "hosts", defaultValue = "a")
    Instance<List<String>> hosts;

    @Inject
    @ConfigProperty(name = "name")
    Provider<String> name;

    @Inject
    @ConfigProperty(name = "note")
    Provider<Optional<String>> note;

    String all() {
      int size = config.getValue("size", Integer.class);
      return List.of(limit.get(), ports.get(), hosts.get(), name.get(), size, note.get())
          .toString();
    }
  }

  @Test
  void itReachesNothingThatIsReadOnDemandAndCannotTakeIt() throws Exception {
    set("holdfast.config.publish-schema", "false");
    Map.of("limit", "2", "ports", "3,4", "hosts", "b", "name", "n", "size", "5", "note", "x")
        .forEach((name, value) -> connection.put("config/demo/" + name, value));
    startContainer(Readers.class);
    Readers readers = bean(Readers.class);
    assertEquals("[2, [3, 4], [b], n, 5, Optional[x]]", readers.all());

    change(Map.of("limit", "", "ports", "", "hosts", ",", "name", "", "size", "", "note", ""));
    assertEquals("[2, [3, 4], [b], n, 5, Optional.empty]", readers.all());

    awaitTold(connection.delete("config/demo/limit").revision());
    assertEquals("[1, [3, 4], [b], n, 5, Optional.empty]", readers.all());
  }
}
