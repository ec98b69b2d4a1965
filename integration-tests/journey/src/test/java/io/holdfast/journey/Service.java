package io.holdfast.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/** A process that steps stop and start again: a member, or an instance of an example. */
abstract class Service {
  private final String name;
  private Process process;
  private int starts;

  Service(String name) {
    this.name = name;
  }

  abstract ProcessBuilder command();

  abstract boolean isReady();

  String name() {
    return name;
  }

  /** Starts the process without waiting for it. Each start has a log file of its own. */
  void start() {
    assertFalse(isRunning(), name + " is already running");
    starts++;
    try {
      process = command().redirectErrorStream(true).redirectOutput(logFile().toFile()).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  long pid() {
    return process.pid();
  }

  void awaitReady() {
    await("become ready", this::isReady);
  }

  void awaitLog(String text) {
    await("log \"" + text + "\"", () -> log().contains(text));
  }

  /** Waits for a condition, and fails at once if the process exits. */
  void await(String action, BooleanSupplier condition) {
    Await.until(
        () -> {
          assertTrue(isRunning(), () -> name + " exited, and did not " + action + ":\n" + log());
          return condition.getAsBoolean();
        },
        Journey.TIMEOUT,
        () -> name + " did not " + action + ":\n" + log());
  }

  /** Returns the exit code. */
  int awaitExit() {
    Await.until(() -> !isRunning(), Journey.TIMEOUT, () -> name + " did not exit:\n" + log());
    return process.exitValue();
  }

  /** Sends SIGTERM. */
  void terminate() {
    process.destroy();
  }

  /** Sends SIGTERM, and waits for the exit. */
  void stop() {
    terminate();
    awaitExit();
  }

  /** Sends SIGKILL if the process is running, and waits for the exit. */
  void kill() {
    if (isRunning()) {
      process.destroyForcibly();
      awaitExit();
    }
  }

  /** The output since the last start. */
  String log() {
    try {
      // Files.readString would refuse a character that is only half written.
      return new String(Files.readAllBytes(logFile()), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path logFile() {
    return Journey.OUTPUT.resolve(name + "." + starts + ".log");
  }
}
