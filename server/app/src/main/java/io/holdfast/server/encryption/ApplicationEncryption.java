package io.holdfast.server.encryption;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.extension.EncryptionService;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Enables encryption for a new application, and disables it for a deleted one. */
record ApplicationEncryption(MemberContext member, EncryptionUseCases encryption)
    implements EncryptionService, ApplicationDeletion.Part {
  @Override
  public CompletionStage<?> check() {
    return encryption.checkMembers();
  }

  @Override
  public CompletionStage<?> encrypt(Caller caller, ApplicationKeys application) {
    List<Key> prefixes = application.ownPrefixes().stream().map(Key::of).toList();
    return encryption
        .rewriteSchemas(caller, application.target())
        .thenCompose(rewritten -> encryption.change(caller, prefixes, List.of()));
  }

  @Override
  public void addTo(ApplicationDeletion deletion) {
    for (KeyRange range : member.config().encryption().rules().ranges()) {
      Key prefix = Key.of(range.start());
      if (deletion.application().isOwn(prefix.toString())) {
        ApplicationStep stop = who -> encryption.change(who.caller(), List.of(), List.of(prefix));
        deletion.add(
            ApplicationDeletion.Stage.ENCRYPTION,
            "encryption rule " + prefix,
            stop.doneIf(EtcdError.PREFIX_IS_NOT_ENCRYPTED));
      }
    }
  }
}
