package io.holdfast.server.encryption;

import io.grpc.BindableService;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.EncryptionService;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.duty.Protection;
import io.holdfast.server.member.duty.SecureBootstrap;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.ops.MetricFamilies;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.reserved.UnmaskedKeys;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Installs the API for encryption at rest, which selects the key prefixes to encrypt and the
 * encryption key.
 */
public final class EncryptionFeature implements GrpcFeature {
  private static final System.Logger LOGGER = System.getLogger(EncryptionFeature.class.getName());

  /** Implements {@code --initial-encryption}: encrypts all new values. */
  private record EncryptAll(MemberContext member, EncryptionUseCases encryption)
      implements SecureBootstrap.Preparation {
    @Override
    public CompletionStage<?> run(Caller caller) {
      boolean hasPlaintext = isMissing() && member.store().keyCount() > 0;
      return encryption
          .change(caller, List.of(Key.of("")), List.of())
          .thenRun(
              () -> {
                if (hasPlaintext) {
                  LOGGER.log(
                      System.Logger.Level.WARNING,
                      "new values are encrypted, but the values of the "
                          + member.store().keyCount()
                          + " existing keys are not: "
                          + Protection.REWRITE);
                }
              });
    }

    /**
     * Returns whether {@code --initial-encryption} still has to be applied, which is so only if the
     * cluster has never used an encryption key. Otherwise an administrator's later choice is kept.
     */
    @Override
    public boolean isMissing() {
      return Protection.of(member).keysUsed() == 0;
    }
  }

  @Override
  public void install(FeatureContext context) {
    EncryptionUseCases encryption = new EncryptionUseCases(context);
    context.add(EncryptionUseCases.class, encryption);
    ApplicationEncryption ofApplications = new ApplicationEncryption(context.member(), encryption);
    context.add(EncryptionService.class, ofApplications);
    context.add(ApplicationDeletion.Part.class, ofApplications);
    context.add(BindableService.class, new EncryptionGrpcService(encryption));
    context.add(MetricSource.class, families -> addTo(families, Protection.of(context.member())));
    if (BootstrapOptions.of(context.member().config()).encryption()) {
      context.add(SecureBootstrap.Preparation.class, new EncryptAll(context.member(), encryption));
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

  private static void addTo(MetricFamilies families, Protection state) {
    families.gauge(
        Protection.AUTHENTICATION, "Whether authentication is enabled.", state.authentication());
    families.gauge(
        Protection.ENCRYPTS_ALL,
        "Whether the new values of all keys are encrypted.",
        state.encryptsAll());
    families.gauge(
        Protection.KEYS_USED,
        "Number of encryption keys that the cluster has used.",
        state.keysUsed());
  }

  /**
   * Turns off the rule that responses mask every value that is encrypted at rest as a secret. It
   * does so only in a new store. A store that already has writes, such as a restored one, keeps its
   * setting.
   */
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
