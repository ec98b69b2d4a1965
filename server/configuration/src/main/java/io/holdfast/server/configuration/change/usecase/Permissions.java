package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.SharedLayerList;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.auth.Role;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Identity;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.usecase.HiddenValues;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what a caller may do with a rollout, from their permissions on the keys that it changes.
 */
record Permissions(AuthState auth, Caller caller) {
  private static final KeyRange ASSIGNMENTS = KeyRange.prefix(Assignment.PREFIX);

  /** Returns the caller's name, or an empty string without authentication. */
  String user() {
    return caller instanceof Caller.SignedIn known ? known.user() : "";
  }

  Identity identity() {
    return Identity.of(caller);
  }

  boolean is(Identity someone) {
    return !user().isEmpty() && identity().isSameAs(someone);
  }

  /** Returns " by USER" for messages, or an empty string without a user. */
  String by() {
    return user().isEmpty() ? "" : " by " + user();
  }

  boolean may(KeyRange keys, AccessKind kind) {
    return auth.isUnrestricted(caller) || auth.allows(caller, keys, kind);
  }

  /** A list of shared layers has the permissions of its application's layers. */
  boolean mayRead(Key key) {
    return may(guarding(key), AccessKind.READ);
  }

  /** Returns the keys whose approval rules and read permission apply to a changed key. */
  static KeyRange guarding(Key key) {
    return ownerOfList(key)
        .map(owner -> KeyRange.prefix(owner.target()))
        .orElseGet(() -> KeyRange.single(key));
  }

  private static Optional<ApplicationKeys> ownerOfList(Key key) {
    return ASSIGNMENTS.contains(key) ? SharedLayerList.ownerOf(key.toString()) : Optional.empty();
  }

  private static List<KeyRange> writtenBy(Change change) {
    return ownerOfList(change.key())
        .map(owner -> owner.ownPrefixes().stream().map(KeyRange::prefix).toList())
        .orElseGet(() -> List.of(KeyRange.single(change.key())));
  }

  boolean mayWriteLayers(Rollout rollout) {
    return rollout.draft().layers().stream()
        .allMatch(layer -> may(KeyRange.prefix(layer), AccessKind.WRITE));
  }

  boolean mayReadSome(List<String> prefixes) {
    return prefixes.stream()
        .anyMatch(one -> auth.allowsSome(caller, KeyRange.prefix(one), AccessKind.READ));
  }

  boolean mayWriteReports(ApplicationKeys target) {
    return may(KeyRange.prefix(RolloutKeys.INSTANCES + target.readers()), AccessKind.WRITE);
  }

  /**
   * Whether the caller may abort a rollout as one of its instances, which is recognized by the
   * permission to write the application's status reports. If the caller may read some of the
   * application's layers, the rollout must change one of those. So a user of {@code dev} cannot
   * abort a rollout of {@code prod}.
   */
  boolean mayReport(Rollout rollout) {
    Reach reach = rollout.reach();
    return reach.owners().stream()
        .filter(this::mayWriteReports)
        .anyMatch(
            owner ->
                !mayReadSome(owner.ownPrefixes())
                    || mayReadSome(reach.layers().stream().filter(owner::isOwn).toList()));
  }

  /**
   * Whether the caller may know that a rollout exists: they are its author, or have some permission
   * on an application that it changes. This needs only the rollout's summary, so that the full
   * record of a rollout that they cannot see need not be read.
   */
  boolean mayKnow(Summary record) {
    return is(record.author()) || record.reach().owners().stream().anyMatch(this::mayKnow);
  }

  private boolean mayKnow(ApplicationKeys target) {
    return mayReadSome(target.ownPrefixes())
        || mayWriteReports(target)
        || target.ownPrefixes().stream()
            .map(KeyRange::prefix)
            .anyMatch(keys -> auth.allowsSome(caller, keys, AccessKind.WRITE));
  }

  /** Returns the record without the details that this caller may not see. */
  Rollout shown(Rollout rollout) {
    Rollout own = InstancesOfUsers.shownTo(this, rollout);
    return withoutOthers(
        withoutDeadlineDetail(
            withoutSchemaFindings(maySeeFindings(own) ? own : withoutNames(own))));
  }

  /**
   * Hides the deadline's detail unless the caller may read all changed layers, as it can name their
   * keys and properties.
   */
  private Rollout withoutDeadlineDetail(Rollout rollout) {
    Deadline deadline = rollout.draft().deadline();
    String hidden = "only those who may read all its layers see the details";
    return deadline.detail().isEmpty() || mayReadAll(rollout.draft().layers())
        ? rollout
        : rollout.with(rollout.draft().with(deadline.in(deadline.state(), hidden)));
  }

  /**
   * Returns a rollout of several applications without the layers that the caller may not read. If
   * it removes a layer, it also hides the rollout's reason.
   */
  private Rollout withoutOthers(Rollout rollout) {
    List<String> all = rollout.draft().reached();
    List<String> known = all.stream().filter(layer -> mayReadSome(List.of(layer))).toList();
    if (known.size() == all.size()) {
      return rollout;
    }
    // Hide the stored reason, such as why the rollout was rolled back. It can name instances and
    // keys of applications that the caller may not read.
    String hidden = "only those who may read all its layers see the reason";
    return rollout
        .with(rollout.draft().reaching(known))
        .showing(
            rollout.reason().isEmpty() ? "" : hidden,
            hiding(
                rollout,
                hidden,
                Event.Kind.ABORTED,
                Event.Kind.ROLLED_BACK,
                Event.Kind.RESTARTS_STOPPED,
                Event.Kind.RESTARTS_FAILED));
  }

  /** Returns a rollout's events, with a text in place of the details of some kinds. */
  static List<Event> hiding(Rollout rollout, String text, Event.Kind... kinds) {
    return rollout.events().stream()
        .map(one -> one.is(kinds) && !one.detail().isEmpty() ? one.withDetail(text) : one)
        .toList();
  }

  /**
   * Whether the caller may see which properties the instances have reported on. Reading the changed
   * layers is not enough: through a property reference, a change can affect a property in any layer
   * that an instance reads.
   */
  boolean maySeeFindings(Rollout rollout) {
    return mayReadAll(rollout.draft().layers())
        && (mayReadReports(rollout) || mayReadAll(rollout.findings().layers()));
  }

  /** Whether the caller may read the reports of all instances that a rollout can affect. */
  boolean mayReadReports(Rollout rollout) {
    return mayReadAll(
        rollout.reach().readers().stream().map(RolloutKeys.INSTANCES::concat).toList());
  }

  boolean mayReadReports(String application) {
    return may(KeyRange.prefix(RolloutKeys.INSTANCES + application + "/"), AccessKind.READ);
  }

  boolean mayReadAll(List<String> prefixes) {
    return prefixes.stream().allMatch(one -> may(KeyRange.prefix(one), AccessKind.READ));
  }

  private static Rollout withoutNames(Rollout rollout) {
    Findings.Failure failure = rollout.findings().failure();
    return rollout
        .because(
            failure.quote() == Findings.Quote.PROPERTIES ? failure.headline() : rollout.reason())
        .with(rollout.findings().onlyCounted());
  }

  /**
   * Removes the details of a schema violation from the rollout's reason. They can depend on any
   * value that the user who started it may read, so only that user and those who may read all keys
   * see them.
   */
  private Rollout withoutSchemaFindings(Rollout rollout) {
    Findings.Failure failure = rollout.findings().failure();
    boolean starter =
        is(new Identity(rollout.start().user(), rollout.start().signature().subject()))
            && rollout.start().signature().authRevision() > 0;
    return failure.quote() == Findings.Quote.VALUES
            && !starter
            && HiddenValues.areHiddenFrom(auth, caller)
        ? rollout.because(
            EtcdError.SCHEMA_VIOLATION.text() + "; start it again to see the findings")
        : rollout;
  }

  boolean mayChange(List<Change> changes) {
    return changes.stream()
        .flatMap(one -> writtenBy(one).stream())
        .allMatch(keys -> may(keys, AccessKind.READ) && may(keys, AccessKind.WRITE));
  }

  boolean mayChange(RolloutReader reader, Rollout rollout) {
    return mayWriteLayers(rollout)
        || (rollout.draft().layers().stream()
                .allMatch(
                    layer -> auth.allowsSome(caller, KeyRange.prefix(layer), AccessKind.WRITE))
            && mayChange(reader.changes(rollout.draft())));
  }

  boolean maySee(Rollout rollout) {
    return is(rollout.draft().writtenBy())
        || rollout.reach().layers().stream()
            .anyMatch(layer -> may(KeyRange.prefix(layer), AccessKind.READ));
  }

  /**
   * Requires read and write permission on all changed keys, because a draft shows and compares
   * their current values.
   */
  void checkChanges(List<Change> changes) {
    for (Change change : changes) {
      for (KeyRange keys : writtenBy(change)) {
        auth.checkKeys(caller, keys, AccessKind.READ);
        auth.checkKeys(caller, keys, AccessKind.WRITE);
      }
    }
  }

  void checkMayChange(RolloutReader reader, Rollout rollout) {
    if (!mayChange(reader, rollout)) {
      throw denied();
    }
  }

  /**
   * Whether the caller may write values that violate a schema. That needs the privilege to override
   * schemas or, for a shared layer, write permission on its schema keys.
   */
  boolean mayOverrideSchemas(ApplicationKeys target) {
    return auth.hasPrivilege(caller, Privilege.OVERRIDE_SCHEMA)
        || (target.isReadByOthers()
            && may(KeyRange.prefix(SchemaKey.prefixOf(target.target())), AccessKind.WRITE));
  }

  StoreException denied() {
    return (user().isEmpty() ? EtcdError.USER_NAME_IS_EMPTY : EtcdError.PERMISSION_DENIED)
        .asException();
  }

  /**
   * Returns the caller with the root role added, for writing the reserved rollout keys once the
   * checks of this class have passed. The audit log still names the caller, and the write fails if
   * permissions change meanwhile. An anonymous guest is refused, because an approval needs a named
   * author.
   */
  Requester elevated(boolean override) {
    return elevated(Requester.of(caller), override);
  }

  /**
   * Returns a copy of {@code who} with the root role added, so that it may write the reserved keys
   * that store rollouts. Unlike {@link #elevated(boolean)}, it keeps the request's message for the
   * history, and its work still stops if the client disconnects.
   *
   * @param override whether the write may also violate schemas
   */
  Requester elevated(Requester who, boolean override) {
    Caller writer = caller;
    if (caller instanceof Caller.SignedIn known) {
      writer =
          new Caller.SignedIn(
              known.user(), known.authRevision(), known.origin(), List.of(Role.ROOT));
    } else if (!auth.isUnrestricted(caller)) {
      throw EtcdError.USER_NAME_IS_EMPTY.asException();
    }
    Requester elevated = who.as(writer, exemptions(override));
    return who.has(Exemption.DELETION) ? elevated.with(Exemption.OF_DELETION) : elevated;
  }

  static Set<Exemption> exemptions(boolean overridesSchema) {
    return overridesSchema ? Set.of(Exemption.SCHEMA_OVERRIDE) : Set.of();
  }
}
