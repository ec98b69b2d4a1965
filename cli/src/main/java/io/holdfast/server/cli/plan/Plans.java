package io.holdfast.server.cli.plan;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Schema;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.layers.Layer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Requests the plan for any number of changes, a few applications at a time. {@link PlanText} and
 * {@link PlanJson} print it.
 */
public final class Plans {
  private static final int THREADS = 3;

  /** Small applications share a request of up to this size. */
  private static final long SHARED_REQUEST_BYTES = 32 << 10;

  /** What a request takes for a change beside its key and value, about. */
  private static final int OVERHEAD_BYTES = 16;

  /** A change, and the position of the revision that makes it. */
  private record Write(int step, KeyChange change) {
    long bytes() {
      return OVERHEAD_BYTES
          + change.key().length()
          + change
              .value()
              .map(
                  one ->
                      (long) one.bytes().length() + one.contentType().map(Bytes::length).orElse(0))
              .orElse(0L);
    }
  }

  private record Request(List<Write> writes, Plan.Options options, String label) {}

  private final Schemas schemas;
  private final Plan.Options options;

  /** By root and application. */
  private final SortedMap<String, SortedMap<String, List<Write>>> writes = new TreeMap<>();

  /** The targets of application schemas and their shared layers, once they are needed. */
  private Set<String> schemaTargets;

  private Plans(Connection store, Plan.Options options) {
    this.schemas = Administration.of(store).schemas();
    this.options = options;
  }

  /**
   * The plan for changes that are written in one revision for each application. Keys outside
   * applications are not sent.
   *
   * @return empty for etcd and earlier releases, and for a guest, who may not request plans
   */
  public static Optional<Plan> of(Connection store, List<KeyChange> changes, Plan.Options options) {
    return ofSteps(store, List.of(changes), options);
  }

  /** The same for changes that are written in several revisions, in this order. */
  public static Optional<Plan> ofSteps(
      Connection store, List<List<KeyChange>> steps, Plan.Options options) {
    return ifAvailable(() -> new Plans(store, options).fetch(steps));
  }

  /** A warning if nothing knows an application, and its name is near a known one. */
  public static Optional<String> misspelling(Connection store, String prefix, String application) {
    Plan.Options only =
        Plan.Options.DEFAULT.withPrefix(prefix).withApplications(List.of(application));
    return ifAvailable(() -> Administration.of(store).schemas().plan(List.of(), only))
        .flatMap(plan -> PlanText.remarks(plan).stream().findFirst());
  }

  /** Empty if the store lacks the call, or the user is a guest. */
  public static <T> Optional<T> ifAvailable(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (HoldfastException failed) {
      if (failed.errorState() == ErrorState.NOT_SUPPORTED
          || failed.errorState() == ErrorState.INVALID_AUTHORISATION) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  private Plan fetch(List<List<KeyChange>> steps) {
    boolean complete = true;
    for (int step = 0; step < steps.size(); step++) {
      for (KeyChange change : steps.get(step)) {
        complete &= add(new Write(step, change));
      }
    }
    List<Request> requests = new ArrayList<>();
    writes.forEach((root, byName) -> split(root, byName, requests));
    if (requests.isEmpty()) {
      requests.add(new Request(List.of(), options, ""));
    }
    List<Plan> parts = requests.size() == 1 ? List.of(send(requests.get(0))) : sendAll(requests);
    return new Plan(
        parts.stream().mapToLong(Plan::revision).filter(one -> one > 0).min().orElse(0),
        parts.stream()
            .flatMap(part -> part.applications().stream())
            .sorted(
                Comparator.comparing(Plan.Application::prefix)
                    .thenComparing(Plan.Application::application))
            .toList(),
        parts.stream().flatMap(part -> part.notes().stream()).distinct().toList(),
        complete && parts.stream().allMatch(Plan::schemaFree));
  }

  /** Returns false for a key that is not sent. */
  private boolean add(Write write) {
    Optional<Layer> layer = layerOf(write.change.key().asUtf8());
    if (layer.isEmpty()) {
      return false;
    }
    writes
        .computeIfAbsent(layer.get().root(), first -> new TreeMap<>())
        .computeIfAbsent(layer.get().application(), first -> new ArrayList<>())
        .add(write);
    return layer.get().isShared() || isWantedApplication(layer.get().application());
  }

  /** As the store decides it. */
  private Optional<Layer> layerOf(String key) {
    Optional<Layer> given =
        options.prefix().isEmpty() ? Optional.empty() : Layer.of(key, options.prefix().get());
    return given.isPresent() ? given : schemaLayerOf(key).or(() -> Layer.of(key));
  }

  private Optional<Layer> schemaLayerOf(String key) {
    if (schemaTargets == null) {
      schemaTargets = new HashSet<>();
      schemas.list().stream()
          .filter(schema -> !schema.id().isEmpty())
          .map(Schema::target)
          .forEach(
              target -> {
                String root = target.substring(0, target.lastIndexOf('/', target.length() - 2) + 1);
                schemaTargets.addAll(List.of(target, root + Layer.SHARED + "/"));
              });
    }
    int start = schemaTargets.isEmpty() ? key.length() : 0;
    for (;
        start < key.length() && key.indexOf('/', start) >= 0;
        start = key.indexOf('/', start) + 1) {
      Optional<Layer> layer =
          Layer.of(key, key.substring(0, start))
              .filter(one -> schemaTargets.contains(one.root() + one.application() + "/"));
      if (layer.isPresent()) {
        return layer;
      }
    }
    return Optional.empty();
  }

  /** The changes of the shared layers go with each request, and alone for all other readers. */
  private void split(String root, Map<String, List<Write>> byName, List<Request> requests) {
    List<Write> shared = byName.getOrDefault(Layer.SHARED, List.of());
    Plan.Options inRoot = options.withPrefix(root);
    List<String> own = byName.keySet().stream().filter(this::isWantedApplication).toList();
    int start = 0;
    while (start < own.size()) {
      List<Write> part = new ArrayList<>(shared);
      int end = start;
      long bytes = 0;
      do {
        bytes += bytesOf(byName.get(own.get(end)));
        part.addAll(byName.get(own.get(end++)));
      } while (end < own.size()
          && bytes + bytesOf(byName.get(own.get(end))) <= SHARED_REQUEST_BYTES);
      List<String> names = own.subList(start, end);
      requests.add(
          new Request(part, inRoot.withApplications(names), root + String.join(", ", names)));
      start = end;
    }
    if (!shared.isEmpty()) {
      List<String> done = Stream.concat(own.stream(), options.excluded().stream()).toList();
      requests.add(new Request(shared, inRoot.withExcluded(done), root + Layer.SHARED));
    }
  }

  private boolean isWantedApplication(String name) {
    return !name.equals(Layer.SHARED)
        && (options.applications().isEmpty() || options.applications().contains(name));
  }

  private static long bytesOf(List<Write> all) {
    return all.stream().mapToLong(Write::bytes).sum();
  }

  private List<Plan> sendAll(List<Request> requests) {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      return requests.stream()
          .map(request -> CompletableFuture.supplyAsync(() -> send(request), threads))
          .toList()
          .stream()
          .map(CompletableFuture::join)
          .toList();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    } finally {
      threads.shutdownNow();
    }
  }

  private Plan send(Request request) {
    SortedMap<Integer, List<KeyChange>> steps = new TreeMap<>();
    request.writes.forEach(
        write -> steps.computeIfAbsent(write.step, first -> new ArrayList<>()).add(write.change));
    try {
      return schemas.planSteps(List.copyOf(steps.values()), request.options);
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.MESSAGE_TOO_LARGE) {
        throw failed;
      }
      return new Plan(
          0,
          List.of(),
          List.of(
              request.label
                  + " is left out: its changes, "
                  + bytesOf(request.writes)
                  + " bytes, exceed the members' --max-request-bytes; change less at a time"));
    }
  }
}
