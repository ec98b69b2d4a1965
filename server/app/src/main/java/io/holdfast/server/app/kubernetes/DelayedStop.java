package io.holdfast.server.app.kubernetes;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.Member;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Holds SIGTERM back until the cluster can spare this member. A shutdown hook cannot do that: the
 * framework's own hook would close the HTTP endpoints meanwhile. SIGINT still stops at once.
 */
public final class DelayedStop {
  private final AtomicBoolean signalled = new AtomicBoolean();
  private volatile Member member;

  /** From now on this handles SIGTERM; by reflection, as javac warns of every use of sun.misc. */
  public void install() {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object proxy =
          MethodHandleProxies.asInterfaceInstance(
              handler,
              MethodHandles.dropArguments(
                  MethodHandles.publicLookup()
                      .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                      .bindTo((Runnable) this::stop),
                  0,
                  signal));
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance("TERM"), proxy);
    } catch (ReflectiveOperationException e) {
      throw new StartupException(
          "--kubernetes-membership cannot handle SIGTERM ("
              + e
              + "): run Java with the module jdk.unsupported and without -Xrs",
          e);
    }
  }

  /** The member has started, and its shutdown hook is registered. */
  public void guard(Member started) {
    member = started;
  }

  private void stop() {
    if (member == null) {
      // It serves nobody yet, and may be waiting for a cluster indefinitely.
      Runtime.getRuntime().halt(0);
    }
    if (signalled.compareAndSet(false, true)) {
      try {
        member.awaitDispensable();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        System.exit(0);
      }
    }
  }
}
