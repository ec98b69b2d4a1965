package io.holdfast.server.configuration.extension;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.Caller;
import java.util.concurrent.CompletionStage;

/** Lets other server features enable encryption at rest for an application. */
public interface EncryptionService {
  /** Fails with the reason for which {@link #encrypt} would fail now, and changes nothing. */
  CompletionStage<?> check();

  /** Encrypts the new values of all the application's layers and records. Requires root. */
  CompletionStage<?> encrypt(Caller caller, ApplicationKeys application);
}
