package io.holdfast.server.app.flag;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class FlagValuesTest {
  /** What is left of an env file's line once Docker, Podman or systemd has read it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ETCD_LOG_LEVEL=warn",
        "ETCD_LOG_LEVEL=Warn",
        "ETCD_LOG_LEVEL=warn\r",
        "ETCD_LOG_LEVEL= warn \t",
        "ETCD_LOG_LEVEL=\u00A0warn\u00A0",
        "ETCD_LOG_LEVEL=\"warn\"",
        "ETCD_LOG_LEVEL='warn'\r",
        "\uFEFFETCD_LOG_LEVEL=warn"
      })
  void variablesReadTheSameHoweverTheirFileWasSaved(String line) {
    String[] parts = line.split("=", -1);
    FlagValues values = FlagValues.of(Map.of(), Map.of(parts[0], parts[1]));
    assertEquals("warn", values.text(Flags.LOG_LEVEL));
    assertEquals(List.of(), values.warnings());
  }

  @Test
  void aCommentBehindAVariableIsWarnedOf() {
    FlagValues values = FlagValues.of(Map.of(), Map.of("ETCD_NAME", "m1  # the first"));
    assertEquals("m1  # the first", values.text(Flags.NAME));
    assertEquals(
        List.of(
            "ETCD_NAME=m1  # the first: the text after # is part of the value; put comments on"
                + " their own lines"),
        values.warnings());
    assertEquals(
        List.of(), FlagValues.of(Map.of("name", "b # c"), Map.of("ETCD_NAME", "a # b")).warnings());
  }

  @Test
  void aSlipInTheNameOfAVariableIsWarnedOf() {
    assertEquals(
        List.of("ETCD_INITIAL_CLUSTERS is ignored; did you mean ETCD_INITIAL_CLUSTER?"),
        FlagValues.of(Map.of(), Map.of("ETCD_INITIAL_CLUSTERS", "a=http://a:1")).warnings());
  }

  /** Of services in Kubernetes, and of images. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ETCD_PORT",
        "ETCD_SERVICE_HOST",
        "ETCD_PORT_2379_TCP_ADDR",
        "ETCD_CLIENT_SERVICE_PORT",
        "ETCD_VERSION",
        "ETCD_CONF_DIR",
        "ETCD_BASE_DIR",
        "ETCD_ROOT_PASSWORD",
        "ETCDCTL_API"
      })
  void variablesOfOthersAreLeftAlone(String variable) {
    assertEquals(List.of(), FlagValues.of(Map.of(), Map.of(variable, "1")).warnings());
  }
}
