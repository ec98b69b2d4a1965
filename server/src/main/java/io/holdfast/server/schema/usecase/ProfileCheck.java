package io.holdfast.server.schema.usecase;

import io.holdfast.formats.layers.Layer;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.Causes;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.member.usecase.CreationRecord;
import io.holdfast.server.member.usecase.KeySearch;
import io.holdfast.server.member.usecase.UnknownProfiles;
import io.holdfast.server.member.usecase.UnknownProfiles.Use;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.service.Response;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Warns a client that writes a key for an unknown profile, such as {@code prdo} for {@code prod}.
 * The search runs after the write, on the revision before it, so it neither reorders nor refuses
 * writes. Thread-safe.
 */
public record ProfileCheck(FeatureContext context) implements WriteCheck {
  private static final SparseLog FAILURES =
      SparseLog.of(System.getLogger(ProfileCheck.class.getName()));

  /**
   * The maximum number of profiles to check in one write. Each takes a lookup in the key index on
   * the caller's thread.
   */
  private static final int USES_MAX = 64;

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
    if (write.preview().isPresent() || !(write.command() instanceof Operation operation)) {
      return next.proceed(write);
    }
    Set<Use> uses = new LinkedHashSet<>();
    collect(operation, uses);
    MvccStore store = context.member().store();
    long revision = store.currentRevision();
    uses.removeIf(one -> isKnown(store, one));
    if (uses.isEmpty()) {
      return next.proceed(write);
    }
    return next.proceed(write)
        .thenCompose(
            written ->
                warnings(write.requester().viewer(), revision, uses)
                    .thenApply(
                        found -> {
                          found.forEach(
                              one -> write.requester().notes().accept("accepted, but " + one));
                          return written;
                        }));
  }

  private static void collect(Operation operation, Set<Use> uses) {
    if (operation instanceof Command.Txn txn) {
      txn.success().forEach(one -> collect(one, uses));
      txn.failure().forEach(one -> collect(one, uses));
    } else if (operation instanceof Command.Put put && uses.size() < USES_MAX) {
      String key = put.key().toString();
      if (key.contains(Layer.DEFAULT_ROOT)) {
        Layer.of(key).ifPresent(layer -> uses.addAll(UnknownProfiles.usesIn(key, layer)));
      }
    }
  }

  /**
   * Whether existing keys show that a profile is not a typo. Usually any key in the profile's layer
   * shows that. An application that was created explicitly has a marker key for each layer, equal
   * to the layer's prefix, such as {@code config/shop,prod/}. For such an application, only the
   * marker key counts.
   */
  private static boolean isKnown(MvccStore store, Use use) {
    PinnedView view = PinnedView.of(store);
    Predicate<Key> exists =
        key -> KeySearch.first(view, KeyRange.single(key), false, any -> true).isPresent();
    return exists.test(Key.of(use.start()))
        || (KeySearch.hasKey(view, use.start())
            && !(use.start().equals(use.application().layer(use.profile()))
                && exists.test(CreationRecord.keyOf(use.application()))));
  }

  private CompletionStage<List<String>> warnings(Caller viewer, long revision, Set<Use> uses) {
    PinnedView before = new PinnedView(context.member().store(), revision, bytes -> {});
    return context
        .replica()
        .clientWork()
        .compute(
            viewer,
            Optional.empty(),
            0,
            () -> context.directory(before, viewer).unknownProfiles().ofWrite(uses.stream()))
        .exceptionally(
            failure -> {
              // The write has succeeded, so a failure of this check must not fail its response.
              FAILURES.say(
                  () ->
                      "cannot check the profiles of a write: "
                          + Causes.unwrap(failure).getMessage());
              return List.of();
            });
  }
}
