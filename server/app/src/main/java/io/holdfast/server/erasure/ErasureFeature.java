package io.holdfast.server.erasure;

import io.grpc.BindableService;
import io.holdfast.api.holdfastpb.ErasureGrpc;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.TemporaryCopy;
import java.util.List;

/** Installs the API behind {@code holdfast defrag --erase}. */
public final class ErasureFeature implements GrpcFeature {
  @Override
  public void install(FeatureContext context) {
    Eraser eraser =
        new Eraser(
            context.replica(),
            context.useCases().extensions().all(TemporaryCopy.class),
            context.thread("-erase"));
    context.add(Eraser.class, eraser);
    context.add(BindableService.class, new ErasureGrpcService(eraser));
  }

  @Override
  public List<Rpc> rpcs() {
    return List.of(
        Rpc.forRoot(
            "erasure/erase",
            ErasureGrpc.getEraseMethod(),
            Rpc.Trait.READ_ONLY,
            Rpc.Trait.AUDITED_ON_ARRIVAL));
  }
}
