package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A starter whose stored values have no effect says so. */
@Tag("process")
@Tag("spring-features")
@ExtendWith(OutputCaptureExtension.class)
class NoEffectIT extends WithStore {
  @Test
  void aTestWithoutAUrlIsQuiet(CapturedOutput log) {
    settings.remove("spring.config.import");
    start();
    assertFalse(log.getAll().contains("Holdfast config source"), log::getAll);
  }

  @Test
  void aFileAboveTheStoreIsNamed(CapturedOutput log) {
    change("size=2", "color=red");
    OriginTrackedMapPropertySource file =
        new OriginTrackedMapPropertySource("site.yaml", Map.of("size", "1", "color", "red"));
    new SpringApplicationBuilder(Minimal.class)
        .properties(settings)
        .initializers(own -> own.getEnvironment().getPropertySources().addFirst(file))
        .run()
        .close();
    assertTrue(
        log.getAll()
            .contains("values of size have no effect, because the property source 'site.yaml'"),
        log::getAll);
  }
}
