package io.holdfast.adapters;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.ConfigPin;
import io.holdfast.config.ConfigWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.microprofile.config.spi.Converter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract, with the ConfigSource, and the ways to read that only it has. */
@Tag("process")
@Tag("driver-features")
class CdiChangesIT extends ChangeContract<CdiShop> {
  @Override
  CdiShop start() {
    return new CdiShop(url());
  }

  @Test
  void aPinKeepsTheLengthOfAList() {
    ConfigPin pin = ConfigPin.take();
    try {
      assertEquals("1", shop.lookUp("size"));
      change("net.ports[2]=2");
      assertEquals(List.of(2, 2), shop.config.getValues("net.ports", Integer.class));
      change("net.ports[1]", "net.ports[2]");
      assertEquals(List.of(2, 2), shop.config.getValues("net.ports", Integer.class));
    } finally {
      pin.close();
    }
    assertEquals(List.of(2), shop.config.getValues("net.ports", Integer.class));
  }

  private Converter<String> changingOnce(String... properties) {
    AtomicBoolean first = new AtomicBoolean(true);
    return text -> {
      if (first.getAndSet(false)) {
        change(properties);
      }
      return text;
    };
  }

  @Test
  void aListOrMapThatChangesDuringItsLookupIsTheOldOne() {
    assertEquals(
        List.of("2", "2"),
        shop.config.getValues(
            "net.ports",
            changingOnce("net.ports[0]=1", "net.ports[1]"),
            (int size) -> new ArrayList<String>(size)));
    assertEquals("1", shop.lookUp("net.ports[0]"));
    change("rates.a=1", "rates.b=1");
    Converter<String> text = shop.config.requireConverter(String.class);
    assertEquals(
        Map.of("a", "1", "b", "1"),
        shop.config.getValues("rates", changingOnce("rates.a", "rates.b=2"), text));
    assertEquals(Map.of("b", "2"), shop.config.getValues("rates", text, text));
  }

  @Test
  void laterChangesAreValidatedAndPublishedWhileASetterIsSlow() {
    write("mode=slow and wild");
    await(() -> shop.state().offered.startsWith("slow"));
    long revision = write("size=many", "limit=2", "mode=busy");
    await(() -> shop.limitFromProvider() == 2);
    assertEquals("1", shop.lookUp("size"));
    shop.state().gate.complete(true);
    await(() -> shop.hasApplied(revision));
    assertEquals("busy", shop.state().mode);
    assertHealth("1 rejected");
  }

  @Test
  void aSetterKeepsWhatItHasRefusedUntilTheStoreDropsIt() {
    change("mode=wild");
    change("size=2");
    assertEquals("wild", shop.state().offered);
    change("mode=calm");
    assertEquals("calm", shop.state().offered);
    assertHealth("current");
  }

  @Test
  void aWatchIsNotifiedOfAcceptedValuesOnly() {
    List<String> seen = new CopyOnWriteArrayList<>();
    ConfigWatch watch =
        ConfigWatch.open(
            shop.config, event -> event.names().forEach(name -> seen.add(shop.lookUp(name))));
    change("size=many", "limit=2", "holdfast.log.level=loud");
    watch.close();
    assertEquals(List.of("2"), seen);
  }
}
