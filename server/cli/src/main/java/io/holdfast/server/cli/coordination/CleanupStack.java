package io.holdfast.server.cli.coordination;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.LockSupport;

/**
 * What a command has of the store's, to be given back at its end: the newest first, and also when
 * somebody ends this process with Ctrl-C or SIGTERM.
 */
public final class CleanupStack implements AutoCloseable {
  private final Deque<Runnable> ways = new ArrayDeque<>();
  private final Thread atEnd = new Thread(this::giveBack, "give-back");
  private boolean over;

  public CleanupStack() {
    Runtime.getRuntime().addShutdownHook(atEnd);
  }

  /** Something more; given back at once when the end has come already. */
  public synchronized void add(Runnable wayBack) {
    if (over) {
      wayBack.run();
    } else {
      ways.push(wayBack);
    }
  }

  private synchronized void giveBack() {
    over = true;
    while (!ways.isEmpty()) {
      ways.pop().run();
    }
  }

  /** Does not return when the process is ending: nobody wants to read what fails then. */
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(atEnd);
    } catch (IllegalStateException isEnding) {
      while (true) {
        LockSupport.park(this);
      }
    }
    giveBack();
  }
}
