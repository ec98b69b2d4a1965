package io.holdfast.server.encryption;

import io.grpc.BindableService;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.duty.SecureBootstrap;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.reserved.UnmaskedKeys;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Installs the API that chooses the encrypted prefixes and the key. */
public final class EncryptionFeature implements GrpcFeature {
  @Override
  public void install(FeatureContext context) {
    EncryptionUseCases encryption = new EncryptionUseCases(context);
    context.add(EncryptionUseCases.class, encryption);
    context.add(BindableService.class, new EncryptionGrpcService(encryption));
    if (BootstrapOptions.of(context.member().config()).encryption()) {
      context.add(
          SecureBootstrap.Preparation.class,
          caller -> encryption.change(caller, List.of(Key.of("")), List.of()));
      context.add(SecureBootstrap.Preparation.class, caller -> unmaskIfNew(context, caller));
    }
  }

  @Override
  public List<Rpc> rpcs() {
    return List.of(
        Rpc.forRoot("encryption/status", EncryptionGrpc.getStatusMethod()),
        Rpc.forUsers("encryption/ranges", EncryptionGrpc.getRangesMethod()),
        Rpc.forRoot("encryption/change", EncryptionGrpc.getChangeMethod()),
        Rpc.forRoot("encryption/rewrite-schemas", EncryptionGrpc.getRewriteSchemasMethod()));
  }

  /** A store that has been written to, such as a restored one, keeps its masking. */
  private static CompletionStage<?> unmaskIfNew(FeatureContext context, Caller caller) {
    return context.member().store().currentRevision() > 1
        ? CompletableFuture.completedStage(null)
        : context
            .replica()
            .commands()
            .chain()
            .submit(
                new WriteRequest(
                    Requester.of(caller), Command.Put.of(Key.of(UnmaskedKeys.ALL), new byte[0])));
  }
}
