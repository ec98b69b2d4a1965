package io.holdfast.server.grpc.memory;

import io.grpc.Metadata;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.ResponseMemory;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The memory reserved for a gRPC call that the HTTP server makes inside the process. Its responses
 * stay reserved after gRPC has delivered them, until the HTTP side has written them out.
 * Thread-safe.
 */
public final class GatewayCall implements AutoCloseable {
  private static final InProcessHeader<GatewayCall> HEADER =
      new InProcessHeader<>("holdfast-gateway-call-bin", GatewayCall.class);

  private final ResponseMemory memory;
  private final Queue<Long> unconsumed = new ConcurrentLinkedQueue<>();

  /**
   * Creates an empty memory reservation for one gRPC call.
   *
   * @param pageBytes the size at which a range response is cut short, with {@code more} set; see
   *     {@link ResponseMemory#pageBytes}
   */
  public GatewayCall(MemoryBudget budget, long pageBytes) {
    this.memory = new ResponseMemory(budget.open(), pageBytes);
  }

  /**
   * Puts this object into the headers of a gRPC call that is about to start, so that the call
   * reserves its memory here.
   */
  public void attachTo(Metadata headers) {
    HEADER.put(headers, this);
  }

  /**
   * Releases the memory of the oldest streamed message, once the HTTP server has written it out.
   */
  public void consumed() {
    Long bytes = unconsumed.poll();
    if (bytes != null) {
      memory.reservation().release(bytes);
    }
  }

  @Override
  public void close() {
    memory.reservation().close();
  }

  static Optional<GatewayCall> of(Metadata headers) {
    return HEADER.get(headers);
  }

  ResponseMemory memory() {
    return memory;
  }

  /** Reserves memory for a streamed message that is being passed to the HTTP server. */
  void sent(long bytes) {
    memory.reservation().add(bytes);
    unconsumed.add(bytes);
  }
}
