package io.holdfast.server.app;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.rest.http.ServedMember;
import io.quarkus.arc.Arc;
import io.quarkus.test.Mock;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * The HTTP server of a {@code @QuarkusTest}, with the default flags. It serves the member that was
 * attached last and is still open.
 */
public final class FrameworkHttp implements AutoCloseable {
  private static final Deque<ServedMember> ATTACHED = new ArrayDeque<>();

  private final ServedMember member;

  public FrameworkHttp(ServedMember member) {
    this.member = member;
    ATTACHED.push(member);
    serveNewest();
  }

  /** Whether this runs in a {@code @QuarkusTest}. */
  public static boolean isRunning() {
    return Arc.container() != null;
  }

  /** The name under which a client listener finds the server. */
  public static String name() {
    return ConfigProvider.getConfig().getValue("quarkus.http.domain-socket", String.class);
  }

  private static void serveNewest() {
    if (!ATTACHED.isEmpty()) {
      Arc.container().instance(RestRoutes.class).get().open(ATTACHED.peek());
    }
  }

  @Override
  public void close() {
    ATTACHED.remove(member);
    serveNewest();
  }

  /** Replaces the options from the command line. */
  @Singleton
  static class DefaultOptions {
    @Produces
    @Mock
    static ServerOptions options() {
      return ServerOptionsReader.read(FlagValues.of(Map.of(), Map.of()));
    }
  }
}
