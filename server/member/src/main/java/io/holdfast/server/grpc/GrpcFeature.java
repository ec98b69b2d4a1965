package io.holdfast.server.grpc;

import io.holdfast.server.member.ServerFeature;
import java.util.List;

/**
 * A server feature that has a gRPC service. It must list each RPC with who may call it; an unlisted
 * RPC is denied to everybody.
 */
public interface GrpcFeature extends ServerFeature {
  List<Rpc> rpcs();
}
