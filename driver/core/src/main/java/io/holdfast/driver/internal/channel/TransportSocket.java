package io.holdfast.driver.internal.channel;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/**
 * A socket of the transport. In plain text its frames are looked at here; with TLS that is for the
 * {@link FixedTlsSocket} around it.
 */
final class TransportSocket extends Socket {
  private final boolean plainText;
  private final Runnable renewal;
  private InputStream in;
  private OutputStream out;

  /**
   * @param renewal see {@link ControlFrames}
   */
  TransportSocket(boolean plainText, Runnable renewal) {
    this.plainText = plainText;
    this.renewal = renewal;
  }

  /** That of the socket that an encrypted one was put around. */
  static Runnable renewalOf(Socket socket) {
    return socket instanceof TransportSocket own ? own.renewal : TransportSocket::nothing;
  }

  private static void nothing() {}

  @Override
  public synchronized InputStream getInputStream() throws IOException {
    if (!plainText) {
      return super.getInputStream();
    }
    if (in == null) {
      in = new StreamLimitFix(super.getInputStream());
    }
    return in;
  }

  @Override
  public synchronized OutputStream getOutputStream() throws IOException {
    if (!plainText) {
      return super.getOutputStream();
    }
    if (out == null) {
      out = new ControlFrames(super.getOutputStream(), renewal);
    }
    return out;
  }
}
