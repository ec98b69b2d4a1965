package io.holdfast.server.configuration.check.usecase;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.WriteCost;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.Catalog;
import io.holdfast.server.configuration.check.FullCheck;
import io.holdfast.server.configuration.check.Mode;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.check.Planner;
import io.holdfast.server.configuration.check.SchemaCache;
import io.holdfast.server.configuration.check.SchemaFile;
import io.holdfast.server.configuration.check.StoredSchema;
import io.holdfast.server.configuration.check.TeamSecrets;
import io.holdfast.server.configuration.check.Viewer;
import io.holdfast.server.configuration.check.Write;
import io.holdfast.server.configuration.check.application.PropertyTable;
import io.holdfast.server.configuration.check.application.TemporaryProperties;
import io.holdfast.server.configuration.check.instance.InstanceTable;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.DeclaredProfiles;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.usecase.OtherMembers;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.LeaseService;
import io.holdfast.server.service.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The use cases that set, list and check schemas. Schemas are ordinary keys, so they are changed
 * through the key-value service.
 */
public record SchemaUseCases(
    MemberContext member,
    KeyValueService keyValues,
    LeaseService leases,
    ClientWork work,
    SchemaCache cache,
    OtherMembers others,
    Optional<ResponseMemory> memory) {
  /** An application's properties, with its temporary changes. */
  public record Properties(PropertyTable table, List<TemporaryProperties> temporary) {}

  private static final long NEXT_SECONDS_DEFAULT = Duration.ofDays(1).toSeconds();
  private static final long NEXT_SECONDS_MAX = Duration.ofDays(90).toSeconds();

  /**
   * A stored schema.
   *
   * @param running the number of instances that run with it
   */
  public record Listed(
      StoredSchema schema,
      Mode mode,
      int running,
      Optional<byte[]> document,
      List<String> unchecked) {}

  /**
   * A list of schemas. If the request names no key or prefix, it also has the properties that users
   * have declared secret.
   */
  public record Listing(List<Listed> schemas, List<SchemaKey> secrets) {}

  /**
   * The result of a check.
   *
   * @param checked whether any schema applies
   */
  public record Verdict(List<Finding> findings, boolean checked) {}

  /**
   * Returns a copy of this object that is tied to one API call. The memory that its checks use
   * counts toward {@code other}, the memory reserved for that call's response. Its checks stop when
   * the call ends.
   */
  public SchemaUseCases within(ResponseMemory other) {
    return new SchemaUseCases(member, keyValues, leases, work, cache, others, Optional.of(other));
  }

  /**
   * Sets the schema of a key or prefix, its enforcement mode, or both. Once every reachable member
   * has applied the change, returns the violations among the stored keys.
   *
   * @param target the key or prefix
   * @param document the schema; empty to leave it unchanged
   * @param mode how violations are treated; empty to leave that unchanged
   */
  public CompletionStage<Response<List<Finding>>> set(
      Caller caller, String target, Optional<byte[]> document, Optional<Mode> mode) {
    if (target.isEmpty() || (document.isEmpty() && mode.isEmpty())) {
      return invalid("specify a prefix or key, and a schema or a mode");
    }
    // Parsing the schema takes time, so it runs on a worker thread.
    return work.admit(
            caller,
            document.map(bytes -> bytes.length).orElse(0),
            () ->
                work.run(
                    caller,
                    () -> memory.filter(one -> one.reservation().isClosed()).isPresent(),
                    store -> document.map(bytes -> StoredSchema.nameFor(target, bytes))))
        .thenCompose(
            name -> {
              String actual = name.map(SchemaKey::target).orElse(target);
              List<Operation> puts = new ArrayList<>();
              name.ifPresent(one -> puts.add(put(one, document.orElseThrow())));
              mode.map(one -> one.toString().getBytes(StandardCharsets.UTF_8))
                  .map(value -> put(new SchemaKey(actual, SchemaKey.Kind.MODE, ""), value))
                  .ifPresent(puts::add);
              return change(caller, puts)
                  .thenCompose(
                      done ->
                          read(
                              caller,
                              check ->
                                  stored(
                                      check,
                                      check.targets(actual, one -> one.target().equals(actual)))));
            });
  }

  /**
   * Like {@link #set}, for an application version that is not deployed yet. Its schema has a lease,
   * so that it expires if the deployment is abandoned.
   */
  public CompletionStage<Response<List<Finding>>> setNext(
      Caller caller, SchemaFile.Request request, long ttlSeconds) {
    if (ttlSeconds < 0 || ttlSeconds > NEXT_SECONDS_MAX) {
      return invalid("the next version can be registered for up to 90 days");
    }
    return withFile(
            caller,
            request,
            (check, file) -> {
              SchemaKey name = file.nameAsNext();
              member.applier().auth().checkKeys(caller, single(name.key()), AccessKind.WRITE);
              return new Next(name, file.document(), file.warning());
            })
        .thenCompose(
            next ->
                register(caller, next.body(), ttlSeconds == 0 ? NEXT_SECONDS_DEFAULT : ttlSeconds));
  }

  private record Next(SchemaKey name, byte[] document, Optional<Finding> warning) {}

  private CompletionStage<Response<List<Finding>>> register(
      Caller caller, Next next, long ttlSeconds) {
    Key key = Key.of(next.name.key());
    return leases
        .as(caller)
        .grant(0, ttlSeconds)
        .thenApply(
            lease ->
                new Command.Put(key, next.document, lease.body().leaseId(), false, false, false))
        .thenCompose(put -> change(caller, List.of(put)))
        .thenCompose(done -> read(caller, check -> stored(check, Set.of(next.name.target()))))
        .thenApply(
            found -> found.map(all -> limited(Stream.concat(next.warning.stream(), all.stream()))));
  }

  /**
   * Checks whether the application version that wrote a schema file would start with the stored
   * keys.
   */
  public CompletionStage<Response<Verdict>> checkVersion(
      Caller caller, SchemaFile.Request request) {
    return withFile(
        caller,
        request,
        (check, file) -> {
          // Require read permission on every layer that the application reads. If one were
          // unreadable, the result of the check would be a guess.
          for (String layer : file.layers(check)) {
            member.applier().auth().checkKeys(caller, KeyRange.prefix(layer), AccessKind.READ);
          }
          return new Verdict(
              limited(Stream.concat(file.warning().stream(), check.ofVersion(file).stream())),
              true);
        });
  }

  private <T> CompletionStage<Response<T>> withFile(
      Caller caller, SchemaFile.Request request, BiFunction<FullCheck, SchemaFile, T> reader) {
    return work.admit(
        caller,
        request.document().length,
        () -> read(caller, check -> reader.apply(check, SchemaFile.of(request))));
  }

  private static <T> CompletionStage<T> invalid(String detail) {
    return CompletableFuture.failedStage(new StoreException(EtcdError.INVALID_SCHEMA, detail));
  }

  private static Operation put(SchemaKey name, byte[] value) {
    return Command.Put.of(Key.of(name.key()), value);
  }

  private CompletionStage<Response<CommandResult.Txn>> change(
      Caller caller, List<Operation> operations) {
    return memory
        .map(keyValues::within)
        .orElse(keyValues)
        .as(caller)
        .txn(new Command.Txn(List.of(), operations, List.of()))
        .thenCompose(response -> others.awaitCurrent().thenApply(all -> response));
  }

  /**
   * Deletes one schema of an application. With an empty ID, deletes all schemas and the mode of the
   * target key or prefix.
   */
  public CompletionStage<Response<Boolean>> delete(Caller caller, String target, String id) {
    if (target.isEmpty()) {
      return invalid("specify a prefix or key");
    }
    String start = SchemaKey.prefixOf(target);
    List<KeyRange> ranges =
        id.isEmpty()
            ? List.of(
                single(start + "json"),
                single(start + "mode"),
                KeyRange.prefix(start + "application/"))
            : List.of(single(new SchemaKey(target, SchemaKey.Kind.APPLICATION, id).key()));
    List<Operation> deletes =
        ranges.stream().<Operation>map(range -> new Command.DeleteRange(range, false)).toList();
    return change(caller, deletes)
        .thenApply(
            response ->
                new Response<>(
                    response.header(),
                    response.body().results().stream()
                        .anyMatch(one -> ((CommandResult.DeleteRange) one).deleted() > 0)));
  }

  private static KeyRange single(String key) {
    return KeyRange.single(Key.of(key));
  }

  /** Lists schemas. An empty target or ID matches all. */
  public CompletionStage<Response<Listing>> list(Caller caller, String target, String id) {
    return read(
        caller,
        check -> {
          Predicate<SchemaKey> wanted =
              name ->
                  (target.isEmpty() || name.target().equals(target))
                      && (id.isEmpty() || name.id().equals(id))
                      && maySee(check.viewer(), name);
          List<Listed> listed = new ArrayList<>();
          for (String one : check.targets(target, wanted)) {
            Catalog catalog = check.catalog(one);
            for (StoredSchema schema : catalog.schemas()) {
              SchemaKey name = schema.name();
              if (wanted.test(name)) {
                boolean withDocument = !target.isEmpty() && (schema.isActive() || !id.isEmpty());
                listed.add(
                    new Listed(
                        schema,
                        catalog.mode(),
                        catalog.instancesOf(name),
                        withDocument ? Optional.of(check.documentOf(name)) : Optional.empty(),
                        withDocument ? check.uncheckedBy(schema) : List.of()));
              }
            }
          }
          listed.sort(Comparator.comparingLong(one -> -one.schema().modRevision()));
          return new Listing(
              listed,
              target.isEmpty() ? TeamSecrets.seenBy(check.store(), check.viewer()) : List.of());
        });
  }

  /**
   * Returns, for each application prefix, which framework's configuration rules the application
   * follows (Spring Boot's or SmallRye Config's), as far as the store knows.
   */
  public CompletionStage<Response<List<KnownDialect>>> dialects(
      Caller caller, List<String> targets) {
    return read(asPlanner(caller), check -> targets.stream().map(check::dialectOf).toList());
  }

  private static boolean maySee(Viewer viewer, SchemaKey name) {
    return viewer.mayRead(single(name.key())) || viewer.mayRead(Catalog.rangeOf(name.target()));
  }

  /** Returns what these puts and deletes would violate as one transaction. */
  public CompletionStage<Response<Verdict>> checkChanges(Caller caller, List<Operation> changes) {
    Command.Txn txn = new Command.Txn(List.of(), changes, List.of());
    return work.admit(caller, WriteCost.requestBytes(txn), () -> checkChanges(caller, txn));
  }

  private CompletionStage<Response<Verdict>> checkChanges(Caller caller, Command.Txn txn) {
    return read(
        caller,
        check -> {
          List<Write> writes = Write.outcomesOf(txn, cache.index()::concerns);
          for (Write write : writes) {
            Stream.concat(
                    write.puts().stream().map(put -> KeyRange.single(put.key())),
                    write.deletes().stream())
                // Require write permission only for keys that the caller cannot read. Read
                // permission is enough, so that a read-only CI job can check changes.
                .filter(range -> !check.viewer().mayRead(range))
                .forEach(
                    range -> member.applier().auth().checkKeys(caller, range, AccessKind.WRITE));
          }
          Stream<Finding> findings = check.shown(check.ofWrites(writes));
          String first =
              writes.stream()
                  .flatMap(Write::ranges)
                  .findFirst()
                  .map(range -> Key.of(range.start()).toString())
                  .orElse("");
          return new Verdict(
              limited(Stream.concat(notes(check, first), findings)), !writes.isEmpty());
        });
  }

  private static Stream<Finding> notes(FullCheck check, String key) {
    return check.viewer().notes().stream().map(note -> new Finding(key, "", note, false));
  }

  private static List<Finding> limited(Stream<Finding> findings) {
    return findings
        .sorted(Comparator.comparing(finding -> !finding.violation()))
        .limit(Finding.COUNT_MAX)
        .toList();
  }

  /** Checks the stored keys against all schemas whose key or prefix starts with {@code prefix}. */
  public CompletionStage<Response<Verdict>> checkStored(Caller caller, String prefix) {
    return read(
        caller,
        check -> {
          Set<String> targets = check.targets(prefix, name -> maySee(check.viewer(), name));
          return new Verdict(stored(check, targets), !targets.isEmpty());
        });
  }

  private static List<Finding> stored(FullCheck all, Set<String> targets) {
    List<Finding> findings = List.of();
    for (String target : targets) {
      FullCheck check = new FullCheck(all.store(), all.cache(), all.viewer().withoutNotes());
      Stream<Finding> found =
          check.ofStored(target).stream().filter(one -> check.viewer().mayRead(single(one.key())));
      Stream<Finding> notes =
          check.viewer().mayRead(Catalog.rangeOf(target))
              ? notes(check, target)
              : Stream.of(
                  new Finding(target, "", "keys that you may not read are left out", false));
      long before = findings.stream().mapToLong(Finding::heapBytes).sum();
      findings = limited(Stream.concat(findings.stream(), Stream.concat(notes, found)));
      WorkMeter.hold(Math.max(0, findings.stream().mapToLong(Finding::heapBytes).sum() - before));
    }
    return findings;
  }

  /** Returns the effective properties. {@code profiles} has the highest precedence first. */
  public CompletionStage<Response<Properties>> properties(
      Caller caller,
      ApplicationKeys place,
      List<String> profiles,
      Optional<Dialect> assumed,
      boolean maskEncrypted,
      boolean expand,
      boolean lasting,
      PendingRestores restores) {
    return read(
        caller,
        check -> {
          member
              .applier()
              .auth()
              .checkKeys(caller, KeyRange.prefix(place.target()), AccessKind.READ);
          declaredProfiles(check, caller).requireForRead(place, profiles);
          ApplicationKeys resolved = check.resolve(place);
          Function<List<String>, Map<Octets, Optional<StoredValue>>> writes =
              layers -> lasting ? restores.lastingValues(check.store(), caller, layers) : Map.of();
          PropertyTable table =
              check.table(resolved, profiles, assumed, maskEncrypted, expand, writes);
          return new Properties(
              table,
              check.temporary(
                  resolved,
                  profiles,
                  table,
                  restores.pendingRestores(check.store(), caller, place)));
        });
  }

  /** Returns the instances of one application or of all, without the states of their properties. */
  public CompletionStage<Response<InstanceTable>> instances(
      Caller caller, Optional<String> application) {
    return read(
        caller,
        check -> InstanceTable.of(check.store(), check.viewer(), application, Optional.empty()));
  }

  /**
   * Returns the instances of an application, with the states of its properties under some profiles.
   */
  public CompletionStage<Response<InstanceTable>> instances(
      Caller caller, ApplicationKeys place, List<String> profiles, Optional<Dialect> assumed) {
    return read(
        caller,
        check -> {
          member
              .applier()
              .auth()
              .checkKeys(caller, KeyRange.prefix(place.target()), AccessKind.READ);
          return InstanceTable.of(
              check.store(),
              check.viewer(),
              Optional.of(place.application()),
              Optional.of(
                  check.table(
                      check.resolve(place), profiles, assumed, false, false, layers -> Map.of())));
        });
  }

  /**
   * The layers under a root prefix in which the caller may read a key.
   *
   * @param users the applications that use each shared layer, as far as the caller may see them
   */
  public record Layers(List<String> prefixes, SortedMap<String, List<String>> users) {}

  public CompletionStage<Response<Layers>> layers(Caller caller, String root) {
    return read(
        asPlanner(caller),
        check -> {
          ApplicationDirectory directory = check.directory();
          List<String> layers = directory.layers(root);
          SortedMap<String, List<String>> byLayer = new TreeMap<>();
          for (ApplicationKeys owner : Reach.of(layers).owners()) {
            ApplicationDirectory.Users users = directory.users(owner);
            if (users.others() > 0 || !users.known().isEmpty()) {
              byLayer.put(
                  owner.application(),
                  users.known().stream().map(ApplicationKeys::application).toList());
            }
          }
          return new Layers(layers, byLayer);
        });
  }

  /**
   * Returns one page of the effective properties that some writes would change. Each map in {@code
   * steps} is the write of one revision.
   */
  public CompletionStage<Response<Plan>> plan(
      Caller user,
      List<Map<Octets, Optional<StoredValue>>> steps,
      PlanService.Options options,
      long requestBytes) {
    // A plan without changes has no values. It only checks the names of applications and profiles.
    Caller caller = steps.stream().allMatch(Map::isEmpty) ? asPlanner(user) : user;
    return work.admit(
        caller,
        requestBytes,
        () ->
            read(
                caller,
                check -> {
                  if (options.applications().size() == 1) {
                    ApplicationKeys place =
                        new ApplicationKeys(
                            options.prefix().orElse(Layer.DEFAULT_ROOT),
                            options.applications().iterator().next());
                    if (check.viewer().readsAnyKey(place)) {
                      DeclaredProfiles declared = declaredProfiles(check, caller);
                      options.profiles().forEach(list -> declared.requireForRead(place, list));
                    }
                  }
                  return new Planner(check, options).ofChanges(steps);
                }));
  }

  private Caller asPlanner(Caller caller) {
    return member.applier().auth().asPlanner(caller);
  }

  private DeclaredProfiles declaredProfiles(FullCheck check, Caller caller) {
    return new DeclaredProfiles(
        member, FullCheck.directories(member, cache), check.store(), caller);
  }

  private <T> CompletionStage<Response<T>> read(Caller caller, Function<FullCheck, T> reader) {
    return work.respond(
        caller,
        memory,
        store ->
            new Response<>(
                member.header(store.revision()),
                reader.apply(
                    new FullCheck(store, cache, new Viewer(member.applier().auth(), caller)))));
  }
}
