package io.holdfast.adapters.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.discovery.ServiceInstance;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ListFormatTest {
  @Test
  void separatorsAndEmptyValuesSurvive() {
    List<ServiceInstance> list =
        List.of(
            new ServiceInstance("a b\n", "fd00::7", 80, Map.of("", "", "zone +%", "ä\r\n")),
            ServiceInstance.of("c", "host", 443));
    assertEquals(list, ListFormat.INSTANCES.read(ListFormat.INSTANCES.write(list)));
    assertEquals(List.of(), ListFormat.NAMES.read(ListFormat.NAMES.write(List.of())));
  }

  @Test
  void onlyTheFirstVersionIsRead() {
    assertEquals(
        List.of(new ServiceInstance("a", "host", 80, Map.of("zone", "b"))),
        ListFormat.INSTANCES.read("1\na host 80 zone b\n"));
    assertThrows(IllegalArgumentException.class, () -> ListFormat.NAMES.read("2\norders\n"));
  }
}
