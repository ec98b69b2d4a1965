package io.holdfast.server.encryption;

import io.grpc.BindableService;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.duty.SecureBootstrap;
import io.holdfast.server.mvcc.Key;
import java.util.List;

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
}
