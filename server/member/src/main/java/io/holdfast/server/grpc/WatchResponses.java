package io.holdfast.server.grpc;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.server.watch.WatchMessage;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * Writes the responses of one Watch call, and tracks which watchers accept fragments. Used only on
 * the call's event loop.
 */
final class WatchResponses {
  /**
   * The protobuf field number that Holdfast adds to etcd's watch response. The field holds the
   * period over which application instances spread their status reports after a change; see
   * docs/reference/etcd-compatibility.md.
   */
  private static final int SPREAD = 1000;

  private final WatchGrpcService service;
  private final StreamObserver<WatchFrame> observer;

  /**
   * For each watch create request that has no response yet, whether it allows fragmented responses.
   * The order is that of the responses.
   */
  private final Queue<Boolean> creations = new ArrayDeque<>();

  private final Set<Long> fragmented = new HashSet<>();

  WatchResponses(WatchGrpcService service, StreamObserver<WatchFrame> observer) {
    this.service = service;
    this.observer = observer;
  }

  /** Records whether the watcher that is about to be created allows fragments. */
  void expectCreation(boolean allowsFragments) {
    creations.add(allowsFragments);
  }

  boolean allowsFragments(long watchId) {
    return fragmented.contains(watchId);
  }

  /**
   * Returns how many bytes of events fit into one watch response, when the events of a revision are
   * split over several responses (fragments).
   */
  int fragmentBytesMax(long watchId, long revision) {
    return service.responseBytesMax() - head(watchId, revision, true).length;
  }

  /**
   * Sends a watch response without events, such as the confirmation of a new watcher, a progress
   * notification or a cancellation. The gRPC stream stays open.
   */
  void sendNews(WatchMessage message) {
    if (message instanceof WatchMessage.Created created) {
      if (Boolean.TRUE.equals(creations.poll())) {
        fragmented.add(created.watchId());
      }
      send(response(created.watchId(), created.revision()).setCreated(true));
    } else if (message instanceof WatchMessage.Refused refused) {
      sendRefusal(refused.revision(), refused.reason());
    } else if (message instanceof WatchMessage.Forbidden forbidden) {
      sendForbidden(forbidden);
    } else if (message instanceof WatchMessage.Progress progress) {
      send(response(progress.watchId(), progress.revision()));
    } else if (message instanceof WatchMessage.Canceled canceled) {
      send(canceled(canceled.watchId(), canceled.revision()));
    } else if (message instanceof WatchMessage.Compacted compacted) {
      send(canceled(compacted.watchId(), 0).setCompactRevision(compacted.compactRevision()));
    }
  }

  /**
   * Rejects or cancels a watch whose user is not authorized. The cancel reason includes the full
   * gRPC status text, from which clients can tell that they should sign in again.
   */
  private void sendForbidden(WatchMessage.Forbidden forbidden) {
    String reason = Failures.statusText(forbidden.reason());
    if (forbidden.watchId() == WatchMessage.NO_WATCH_ID) {
      sendRefusal(forbidden.revision(), reason);
    } else {
      send(canceled(forbidden.watchId(), forbidden.revision()).setCancelReason(reason));
    }
  }

  private void sendRefusal(long revision, String reason) {
    creations.poll();
    send(canceled(WatchMessage.NO_WATCH_ID, revision).setCreated(true).setCancelReason(reason));
  }

  /**
   * Sends watch events that are already in memory, and returns their approximate encoded size.
   *
   * @param spreadMillis the period over which the receiving application instances should spread
   *     their status reports
   */
  int sendEvents(WatchMessage.Events events, long spreadMillis) {
    WatchResponse.Builder response = response(events.watchId(), events.revision());
    if (spreadMillis > 0) {
      Field spread = Field.newBuilder().addVarint(spreadMillis).build();
      response.setUnknownFields(UnknownFieldSet.newBuilder().addField(SPREAD, spread).build());
    }
    byte[] head = response.build().toByteArray();
    byte[] encoded = EventEncoder.encode(events.batch(), events.previousWanted());
    if (head.length + encoded.length < service.responseBytesMax()
        || !allowsFragments(events.watchId())) {
      observer.onNext(new WatchFrame(head, encoded));
    } else {
      List<byte[]> parts =
          EventEncoder.encodeInParts(
              events.batch(),
              events.previousWanted(),
              fragmentBytesMax(events.watchId(), events.revision()));
      for (int i = 0; i < parts.size(); i++) {
        sendPart(events.watchId(), events.revision(), i < parts.size() - 1, parts.get(i));
      }
    }
    return head.length + encoded.length;
  }

  void sendPart(long watchId, long revision, boolean fragment, byte[] encoded) {
    observer.onNext(new WatchFrame(head(watchId, revision, fragment), encoded));
  }

  private byte[] head(long watchId, long revision, boolean fragment) {
    return response(watchId, revision).setFragment(fragment).build().toByteArray();
  }

  private WatchResponse.Builder canceled(long watchId, long revision) {
    fragmented.remove(watchId);
    return response(watchId, revision).setCanceled(true);
  }

  private WatchResponse.Builder response(long watchId, long revision) {
    return WatchResponse.newBuilder().setHeader(service.header(revision)).setWatchId(watchId);
  }

  private void send(WatchResponse.Builder response) {
    observer.onNext(WatchFrame.of(response.build()));
  }
}
