package io.holdfast.server.service;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.mvcc.Key;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Which values lie encrypted on disks. Only root may ask. Stages complete exceptionally as those of
 * {@link AuthService} do.
 */
public interface EncryptionService {
  CompletionStage<Response<EncryptionStatus>> status(Caller caller);

  /**
   * Changes whose new values are encrypted, with the first key of the asked member from now on.
   * What is stored already stays as it is until it is written again. NO_ENCRYPTION_KEY,
   * ENCRYPTION_KEY_IS_MISSING when another member does not have that key or cannot be asked,
   * PREFIX_IS_NOT_ENCRYPTED, TOO_MANY_ENCRYPTED_PREFIXES, UPGRADE_ALL_MEMBERS.
   *
   * @param marked prefixes whose values are encrypted; an empty one stands for every key
   * @param unmarked prefixes whose values no longer are
   */
  CompletionStage<Response<Void>> change(Caller caller, List<Key> marked, List<Key> unmarked);
}
