package io.holdfast.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.holdfast.server.service.BackupForm;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Determines which snapshot format a caller wants. The metadata entry {@value #NAME} is {@code
 * etcd} or {@code holdfast}. Without it the format is etcd's, as etcd's clients expect, except for
 * Holdfast's driver, whose snapshots must preserve everything.
 */
final class SnapshotForms implements ServerInterceptor {
  static final String NAME = "holdfast-snapshot-form";

  private static final Metadata.Key<String> FORM =
      Metadata.Key.of(NAME, Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
  private static final Pattern DRIVER = Pattern.compile("(?:^| )holdfast/\\S+ grpc-java");
  private static final Context.Key<BackupForm> WANTED =
      Context.keyWithDefault(NAME, BackupForm.ETCD);

  /** Returns the snapshot format that the caller of the current call wants. */
  static BackupForm wanted() {
    return WANTED.get();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String said = headers.get(FORM);
    BackupForm form;
    if (said == null) {
      String program = Optional.ofNullable(headers.get(USER_AGENT)).orElse("");
      form = DRIVER.matcher(program).find() ? BackupForm.HOLDFAST : BackupForm.ETCD;
    } else {
      switch (said.strip().toLowerCase(Locale.ROOT)) {
        case "etcd" -> form = BackupForm.ETCD;
        case "holdfast" -> form = BackupForm.HOLDFAST;
        default -> {
          call.close(
              Status.INVALID_ARGUMENT.withDescription(
                  NAME + " is \"" + said + "\": expected etcd or holdfast"),
              new Metadata());
          return new ServerCall.Listener<>() {};
        }
      }
    }
    return Contexts.interceptCall(Context.current().withValue(WANTED, form), call, headers, next);
  }
}
