package io.holdfast.server.cli.rpc;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.holdfast.api.holdfastpb.LastingValuesRequest;
import io.holdfast.api.holdfastpb.LayersRequest;
import io.holdfast.api.holdfastpb.MaskedKeysRequest;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.server.cli.plan.Plans;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The queries about a prefix that other packages need, and for which the driver has no API. */
public final class StoreQueries {
  private StoreQueries() {}

  /**
   * Returns the applications that use each named shared layer, as far as the caller may read them.
   * Empty if the store has no such layers.
   */
  public static SortedMap<String, List<String>> sharedLayerUsers(Connection store, String root) {
    LayersRequest request = LayersRequest.newBuilder().setPrefix(root).build();
    SortedMap<String, List<String>> users = new TreeMap<>();
    Plans.ifAvailable(() -> read(store, "schemas.layers", SchemasGrpc.getLayersMethod(), request))
        .ifPresent(
            found ->
                found
                    .getSharedLayersList()
                    .forEach(one -> users.put(one.getName(), one.getApplicationsList())));
    return users;
  }

  /**
   * Returns the keys under a prefix with their secrets masked, which is all that a planner may
   * read; empty if the store cannot mask them.
   */
  public static Optional<Stream<KeyValue>> maskedKeys(Connection store, String prefix) {
    MaskedKeysRequest request = MaskedKeysRequest.newBuilder().setPrefix(prefix).build();
    return Plans.ifAvailable(
            () -> read(store, "previews.maskedKeys", PreviewsGrpc.getMaskedKeysMethod(), request))
        .map(found -> found.getKvsList().stream().map(StoreQueries::keyValue));
  }

  private static KeyValue keyValue(io.holdfast.api.mvccpb.KeyValue pair) {
    return new KeyValue(
        bytes(pair.getKey()),
        bytes(pair.getValue()),
        pair.getCreateRevision(),
        pair.getModRevision(),
        pair.getVersion(),
        pair.getLease());
  }

  /**
   * Returns what the deadlines will write under some prefixes, each with the revision of its
   * temporary change. An empty value means a deletion.
   */
  public static SortedMap<Bytes, Optional<KeyContent>> restores(
      Connection store, List<String> prefixes) {
    LastingValuesRequest request =
        LastingValuesRequest.newBuilder().addAllPrefixes(prefixes).build();
    SortedMap<Bytes, Optional<KeyContent>> byKey = new TreeMap<>();
    for (var one :
        read(store, "rollouts.lastingValues", RolloutsGrpc.getLastingValuesMethod(), request)
            .getChangesList()) {
      Optional<Bytes> type =
          Optional.of(bytes(one.getPut().getContentType())).filter(name -> !name.isEmpty());
      KeyContent content =
          new KeyContent(bytes(one.getPut().getValue()), type, one.getModRevision(), 0);
      byKey.put(bytes(one.getKey()), one.hasPut() ? Optional.of(content) : Optional.empty());
    }
    return byKey;
  }

  private static <Q, A> A read(
      Connection store, String name, MethodDescriptor<Q, A> method, Q request) {
    return store.unwrap(ProtocolCalls.class).read(name, method, request);
  }

  static Bytes bytes(ByteString bytes) {
    return Bytes.of(bytes.toByteArray());
  }
}
