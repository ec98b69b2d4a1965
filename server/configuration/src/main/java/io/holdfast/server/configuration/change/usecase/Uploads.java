package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.ChangeCodec;
import io.holdfast.server.configuration.change.Identity;
import io.holdfast.server.configuration.change.Present;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.ChangeSet;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Refusals;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Stores a set of changes that is too large for one request, and arrives in several. Each request's
 * changes go into a key with a lease whose ID is the upload's ID. So any member can continue an
 * upload, and an abandoned one expires.
 */
record Uploads(StepRunner steps) {
  private static final long TTL_SECONDS = 300;
  private static final int PARTS_PER_USER_MAX = 100;

  /**
   * Extracts from a key the prefix by which a user's uploads are grouped and limited. That is the
   * profile layer, such as {@code config/shop,prod/}, or the base layer, such as {@code
   * config/shop/}. For any other key, it is everything up to the last slash.
   */
  private static final Pattern LAYER = Pattern.compile("^(?:[^,]*+,[^/]*+|config/[^/]*+|.*)/");

  private static final Requester CLUSTER = Requester.of(Caller.CLUSTER);

  CompletionStage<Response<Long>> upload(Requester who, long given, int part, List<Change> all) {
    Caller caller = who.caller();
    return steps.take(
        steps.workerOf(who, all),
        reader -> {
          Permissions permissions = steps.permissions(caller);
          String user = owner(caller);
          if (all.isEmpty() || part < 0 || part >= PARTS_PER_USER_MAX || (given == 0 && part > 0)) {
            throw Change.invalid("an upload has up to 100 parts with changes, numbered from 0");
          }
          Change.checkAll(all, Refusals.THROWN);
          for (Change change : all) {
            permissions.auth().checkKeys(caller, KeyRange.single(change.key()), AccessKind.WRITE);
          }
          if (given != 0 && !owns(reader, user, given)) {
            throw Change.invalid("the upload has expired; send all parts again");
          }
          long id = given == 0 ? newId(permissions, all.get(0).key()) : given;
          String sameScope = RolloutKeys.uploadsOf(user) + Long.toHexString(id >>> Integer.SIZE);
          if (reader.count(KeyRange.prefix(sameScope)) >= PARTS_PER_USER_MAX) {
            throw Change.invalid(
                "a user can have 100 uploaded parts in an environment or tenant;"
                    + " each expires in five minutes");
          }
          byte[] encoded = ChangeCodec.encode(all);
          return () ->
              (given == 0 ? grant(id) : CompletableFuture.completedStage(id))
                  .thenCompose(
                      granted -> store(RolloutKeys.uploadPart(user, id, part), encoded, id));
        });
  }

  /**
   * Returns the name under which a caller's uploads are stored. It is the OIDC subject if there is
   * one, and otherwise the user's name.
   */
  String owner(Caller caller) {
    Identity user = Identity.of(caller);
    return user.subject().isEmpty() ? user.name() : user.subject();
  }

  private static boolean owns(RolloutReader reader, String user, long uploadId) {
    return reader.count(KeyRange.single(RolloutKeys.uploadPart(user, uploadId, 0))) > 0;
  }

  /**
   * Generates an upload ID whose upper 32 bits are derived from the first key's tenant or layer,
   * and whose lower bits are random. A user's uploads for one tenant or layer then share a key
   * prefix, under which they are counted to enforce the limit.
   */
  private long newId(Permissions permissions, Key first) {
    String scope =
        permissions
            .auth()
            .tenants()
            .ownerOf(KeyRange.single(first))
            .map(tenant -> tenant.prefix().toString())
            .orElseGet(
                () ->
                    LAYER
                        .matcher(first.toString())
                        .results()
                        .findFirst()
                        .map(MatchResult::group)
                        .orElse(""));
    long upper = Long.parseLong("1" + Texts.digest(scope).substring(0, 7), 16);
    return (upper << Integer.SIZE)
        | steps.member().environment().random().nextLong(1L << Integer.SIZE);
  }

  private CompletionStage<Long> grant(long id) {
    return steps
        .commands()
        .execute(Caller.CLUSTER, new Command.LeaseGrant(id, TTL_SECONDS), granted -> id)
        .thenApply(Response::body);
  }

  private CompletionStage<Optional<Response<Long>>> store(Key key, byte[] part, long id) {
    Command.Put put = new Command.Put(key, part, id, false, false, false);
    return steps
        .approved(CLUSTER, new Command.Txn(List.of(), List.of(put), List.of()))
        .thenApply(done -> Optional.of(new Response<>(done.header(), id)));
  }

  /**
   * Returns all changes of a request: those that the user uploaded in earlier requests, followed by
   * those in the request itself. Throws if they exceed the size limits.
   */
  List<Change> changes(RolloutReader reader, String user, ChangeSet set) {
    if (set.uploadedParts() < 0 || (set.uploadId() != 0) != (set.uploadedParts() > 0)) {
      throw Change.invalid("specify an upload together with the number of its parts");
    }
    List<Change> changes =
        new ArrayList<>(reader.upload(user, set.uploadId(), set.uploadedParts()));
    changes.addAll(set.changes());
    return checkLimits(steps.member().config(), changes, Refusals.THROWN);
  }

  /** Checks the size limits, and returns the changes whose keys are valid and distinct. */
  static List<Change> checkLimits(MemberConfig config, List<Change> changes, Refusals refusals) {
    List<Change> valid = Change.checkAll(changes, refusals);
    for (Change change : valid) {
      if (change.sizeBytes() > config.maxRequestBytes()) {
        String cause =
            "the key and its value have "
                + change.sizeBytes()
                + " bytes, and the member accepts "
                + config.maxRequestBytes();
        refusals.add(
            WriteFinding.refusal(Kind.SIZE, change.key().toString(), cause),
            EtcdError.REQUEST_IS_TOO_LARGE.asException());
      }
    }
    return valid;
  }

  /**
   * Deletes an upload once the request that uses it has succeeded or failed for good. If the
   * deletion fails, the upload expires with its lease.
   */
  <T> CompletionStage<T> consuming(Caller caller, ChangeSet set, CompletionStage<T> request) {
    if (set.uploadId() == 0) {
      return request;
    }
    String user = owner(caller);
    return request.whenComplete(
        (result, failure) -> {
          if (failure == null || StoreErrors.of(failure).filter(Uploads::isFinal).isPresent()) {
            steps
                .read(
                    steps.workerOf(Requester.of(caller)),
                    reader -> owns(reader, user, set.uploadId()))
                .thenCompose(
                    owned ->
                        owned.body()
                            ? steps.commands().propose(new Command.LeaseRevoke(set.uploadId()))
                            : CompletableFuture.completedStage(null));
          }
        });
  }

  /**
   * Whether a request that failed with this error will not be retried, so that the changes uploaded
   * for it can be deleted. After any other error, clients retry and need the upload again.
   */
  private static boolean isFinal(EtcdError error) {
    return switch (error) {
      case INVALID_ROLLOUT,
          ROLLOUT_STATE,
          DRAFT_CONFLICT,
          APPROVAL_REQUIRED,
          SCHEMA_VIOLATION,
          UNDECLARED_PROFILE ->
          true;
      default -> false;
    };
  }

  CompletionStage<Response<List<Key>>> apply(Requester who, ChangeSet set) {
    return consuming(
        who.caller(),
        set,
        steps.take(steps.workerOf(who, set.changes()), reader -> apply(reader, who, set)));
  }

  private StepRunner.Attempt<List<Key>> apply(RolloutReader reader, Requester who, ChangeSet set) {
    Permissions permissions = steps.permissions(who.caller());
    List<Change> changes = changes(reader, owner(who.caller()), set);
    permissions.checkChanges(changes);
    Transaction transaction = new Transaction(reader);
    List<Key> conflicts = change(reader::held, changes, transaction);
    if (changes.isEmpty() || !conflicts.isEmpty()) {
      return steps.nothing(reader, conflicts);
    }
    return steps.withReserve().writeDirectly(who, transaction, List.of());
  }

  /**
   * Adds the changes to a transaction, and returns the conflicting keys. A key conflicts if its
   * change specifies an expected modification revision, and the key now has another one.
   *
   * @param held looks up a key's current state
   */
  static List<Key> change(
      Function<Key, RolloutReader.Held> held, List<Change> changes, Transaction transaction) {
    List<Key> conflicts = new ArrayList<>();
    for (Change change : changes) {
      Present present = held.apply(change.key()).present();
      if (change.modRevision().orElse(present.modRevision()) != present.modRevision()) {
        conflicts.add(change.key());
      }
      transaction.change(present, change);
    }
    return conflicts;
  }
}
