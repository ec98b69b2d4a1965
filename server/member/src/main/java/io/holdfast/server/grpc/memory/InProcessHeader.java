package io.holdfast.server.grpc.memory;

import io.grpc.Metadata;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Optional;

/**
 * A gRPC metadata header that carries a Java object from the member's HTTP server to its gRPC
 * services. This works because gRPC does not serialize the headers of an in-process call. A remote
 * client cannot forge it: for a header that came over the network, {@link #get} returns empty.
 */
public final class InProcessHeader<T> {
  private final Metadata.Key<InputStream> key;
  private final Class<T> type;

  /** Creates a header. Its name must end with {@code -bin}. */
  public InProcessHeader(String name, Class<T> type) {
    this.key = Metadata.Key.of(name, new Unchanged());
    this.type = type;
  }

  public void put(Metadata headers, T value) {
    headers.put(key, new Carrier(value));
  }

  public Optional<T> get(Metadata headers) {
    return headers.get(key) instanceof Carrier carrier
        ? Optional.of(type.cast(carrier.value))
        : Optional.empty();
  }

  private static final class Unchanged implements Metadata.BinaryStreamMarshaller<InputStream> {
    @Override
    public InputStream toStream(InputStream value) {
      return value;
    }

    @Override
    public InputStream parseStream(InputStream stream) {
      return stream;
    }
  }

  private static final class Carrier extends ByteArrayInputStream {
    private final Object value;

    Carrier(Object value) {
      super(new byte[0]);
      this.value = value;
    }
  }
}
