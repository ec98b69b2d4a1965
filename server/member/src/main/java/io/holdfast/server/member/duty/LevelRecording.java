package io.holdfast.server.member.duty;

import io.holdfast.server.member.replica.CommandPath;
import java.time.Duration;

/**
 * A background task of the leader that records the cluster's feature level (the features that all
 * members support) after members were upgraded or removed.
 */
final class LevelRecording implements Duty {
  private static final System.Logger LOGGER = System.getLogger(LevelRecording.class.getName());

  private final CommandPath commands;
  private volatile boolean running;

  LevelRecording(CommandPath commands) {
    this.commands = commands;
  }

  @Override
  public String name() {
    return "feature level";
  }

  @Override
  public Duration period() {
    return Duration.ofMillis(500);
  }

  @Override
  public boolean leaderOnly() {
    return true;
  }

  @Override
  public void run(long nowNanos) {
    if (running) {
      return;
    }
    running = true;
    commands
        .recordLevel()
        .whenComplete(
            (done, failure) -> {
              running = false;
              if (failure != null) {
                LOGGER.log(
                    System.Logger.Level.DEBUG, "the feature level will be recorded later", failure);
              }
            });
  }
}
