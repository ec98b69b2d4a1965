package io.holdfast.server.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class MetricsTextTest {
  @Test
  void numbersAreWhatAShellCanCompare() {
    assertEquals(
        """
        # HELP a Of 1.0 and more.
        # TYPE a gauge
        a 1
        a{b="c",d="e 1.0,"} 12780597
        a{le="1.0"} 0.25
        a{le="+Inf"} 0.0001
        a NaN
        a +Inf
        a -2
        a 10000000000
        """,
        MetricsText.plain(
            """
            # HELP a Of 1.0 and more.
            # TYPE a gauge
            a 1.0
            a{b="c",d="e 1.0,",} 1.2780597E7
            a{le="1.0",} 0.25
            a{le="+Inf",} 1.0E-4
            a NaN
            a +Inf
            a -2.0
            a 1.0E10
            """));
  }
}
