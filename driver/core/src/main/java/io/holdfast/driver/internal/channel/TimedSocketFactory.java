package io.holdfast.driver.internal.channel;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import javax.net.SocketFactory;

/** Makes sockets that give up connecting after a while, which the transport itself does not. */
final class TimedSocketFactory extends SocketFactory {
  private static final System.Logger LOG = System.getLogger(TimedSocketFactory.class.getName());

  private final String host;
  private final int connectTimeoutMillis;
  private final boolean plainText;
  private final Runnable renewal;
  private volatile Optional<Socket> latest = Optional.empty();

  /**
   * @param host what sockets connect to, as the user calls it
   * @param renewal gives new requests another connection, see {@link ControlFrames}
   */
  TimedSocketFactory(String host, Duration connectTimeout, boolean plainText, Runnable renewal) {
    this.host = host;
    this.plainText = plainText;
    this.renewal = renewal;
    this.connectTimeoutMillis =
        (int) Math.max(1, Math.min(Integer.MAX_VALUE, connectTimeout.toMillis()));
  }

  @Override
  public Socket createSocket() {
    Socket socket = new TransportSocket(plainText, renewal);
    latest = Optional.of(socket);
    return socket;
  }

  /** Closes the socket that was made last. */
  void closeLatest() {
    try {
      if (latest.isPresent()) {
        latest.get().close();
      }
    } catch (IOException failed) {
      LOG.log(System.Logger.Level.DEBUG, "cannot close an unfinished connection", failed);
    }
  }

  @Override
  public Socket createSocket(String name, int port) throws IOException {
    return connect(new InetSocketAddress(name, port), null);
  }

  @Override
  public Socket createSocket(String name, int port, InetAddress localHost, int localPort)
      throws IOException {
    return connect(new InetSocketAddress(name, port), new InetSocketAddress(localHost, localPort));
  }

  @Override
  public Socket createSocket(InetAddress address, int port) throws IOException {
    return connect(at(address, port), null);
  }

  @Override
  public Socket createSocket(InetAddress address, int port, InetAddress localAddress, int localPort)
      throws IOException {
    return connect(at(address, port), new InetSocketAddress(localAddress, localPort));
  }

  /** The transport gives no address when there is none, which would mean this machine here. */
  private InetSocketAddress at(InetAddress address, int port) {
    return address == null
        ? InetSocketAddress.createUnresolved(host, port)
        : new InetSocketAddress(address, port);
  }

  private Socket connect(InetSocketAddress remote, SocketAddress local) throws IOException {
    if (remote.isUnresolved()) {
      throw new UnknownHostException("unknown host " + remote.getHostString());
    }
    Socket socket = createSocket();
    try {
      socket.bind(local);
      socket.connect(remote, connectTimeoutMillis);
      return socket;
    } catch (IOException failed) {
      socket.close();
      throw failed;
    }
  }
}
