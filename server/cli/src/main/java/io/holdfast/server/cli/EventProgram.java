package io.holdfast.server.cli;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import io.holdfast.server.cli.access.CommandFailure;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The program that {@code watch KEY -- PROGRAM} runs for each event. As with etcdctl, it gets the
 * event in environment variables such as {@code ETCD_WATCH_KEY}.
 */
record EventProgram(List<String> words) {
  private static final String ESCAPED = "\"\\\007\b\f\n\r\t\013";
  private static final String ESCAPES = "\"\\abfnrtv";

  /** Runs the program for an event and waits for it. A failure ends the watch. */
  void run(WatchEvent event) {
    KeyValue changed = event.keyValue();
    ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
    Map<String, String> variables = builder.environment();
    variables.put("ETCD_WATCH_REVISION", Long.toString(changed.modRevision()));
    variables.put("ETCD_WATCH_EVENT_TYPE", quoted(Bytes.utf8(event.type().name())));
    variables.put("ETCD_WATCH_KEY", quoted(changed.key()));
    variables.put("ETCD_WATCH_VALUE", quoted(changed.value()));
    String remedy = "To resume from this event, watch with --rev " + changed.modRevision() + ".";
    try {
      int code = builder.start().onExit().join().exitValue();
      if (code != 0) {
        throw CommandFailure.failed(words.get(0) + " exited with code " + code, remedy);
      }
    } catch (IOException unusable) {
      throw CommandFailure.failed(unusable.getMessage(), remedy);
    }
  }

  /** Formats bytes as a Go string literal. Invalid UTF-8 is escaped byte by byte. */
  private static String quoted(Bytes content) {
    String text = content.asUtf8();
    if (!Bytes.utf8(text).equals(content)) {
      return '"' + HexFormat.of().withPrefix("\\x").formatHex(content.toByteArray()) + '"';
    }
    return text.codePoints()
        .mapToObj(EventProgram::escaped)
        .collect(Collectors.joining("", "\"", "\""));
  }

  private static String escaped(int character) {
    int known = ESCAPED.indexOf(character);
    if (known >= 0) {
      return "\\" + ESCAPES.charAt(known);
    }
    return character < ' ' ? String.format("\\x%02x", character) : Character.toString(character);
  }
}
