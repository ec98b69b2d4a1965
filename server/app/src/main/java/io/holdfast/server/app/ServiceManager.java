package io.holdfast.server.app;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;

/** Notifies systemd of the state of a member that it started with {@code Type=notify}. */
final class ServiceManager {
  private static final Logger LOG = System.getLogger(ServiceManager.class.getName());

  /**
   * The environment variable that names systemd's notification socket. Java cannot write to a Unix
   * datagram socket, so the {@code systemd-notify} command is used.
   */
  private static final String SOCKET = "NOTIFY_SOCKET";

  private ServiceManager() {}

  /**
   * Notifies systemd that the member is ready to serve clients.
   *
   * @param environment the environment of this process
   */
  static void tellReady(Map<String, String> environment) {
    if (environment.getOrDefault(SOCKET, "").isEmpty()) {
      return;
    }
    try {
      new ProcessBuilder("systemd-notify", "--ready", "--status=serves clients")
          .redirectOutput(Redirect.DISCARD)
          .redirectError(Redirect.DISCARD)
          .start();
    } catch (IOException absent) {
      LOG.log(Level.WARNING, "cannot notify systemd of readiness: " + absent.getMessage());
    }
  }
}
