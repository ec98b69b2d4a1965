package io.holdfast.logs;

import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;

/** What the applications of these tests do until they are stopped. */
final class Follower {
  static final String KEY = "config/demo/greeting";
  static final String TRACING = "tracing is enabled";

  private Follower() {}

  /** The line that shows that a value has arrived, without revealing it. */
  static String received(String value) {
    return "received the value with the hash " + value.hashCode();
  }

  static void follow(Callable<String> source) throws Exception {
    follow(source, () -> Logger.getLogger("").setLevel(Level.ALL));
  }

  /** Enables every level once it is connected, and then reports each value. */
  static void follow(Callable<String> source, Runnable enableAllLevels) throws Exception {
    String value = source.call();
    enableAllLevels.run();
    Logger.getLogger("example").finer(TRACING);
    for (String previous = ""; ; previous = value, value = source.call()) {
      if (!value.equals(previous)) {
        System.out.println(received(value));
      }
      Thread.sleep(100);
    }
  }
}
