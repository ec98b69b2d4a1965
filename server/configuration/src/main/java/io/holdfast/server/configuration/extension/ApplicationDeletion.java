package io.holdfast.server.configuration.extension;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * The plan for deleting one application: a description of what it has in the store, and the
 * operations that delete it. Each feature that stores something for applications registers a {@link
 * Part}, which adds to this plan and changes nothing itself. The plan is built inside {@code
 * ClientWork}, for a caller who is root.
 */
public final class ApplicationDeletion {
  private static final long ENTRY_BYTES = 300;

  /**
   * The extension with which a feature adds its data, such as rollouts or webhooks, to the plan for
   * deleting an application.
   */
  @FunctionalInterface
  public interface Part {
    void addTo(ApplicationDeletion deletion);
  }

  /**
   * The kinds of data of an application, in the order in which they are listed. They are deleted in
   * the same order, after those in {@code FIRST}.
   */
  public enum Stage {
    /** Obtains the approval to delete protected values. Without it, the deletion does not begin. */
    APPROVAL,
    /** The users of the application's instances. */
    USERS,
    /** The values that only an approved draft may delete. Its approver's role must still exist. */
    APPROVED_VALUES,
    APPROVAL_RULES,
    KEYS,
    SCHEMAS,
    COORDINATION,
    ROLLOUTS,
    WEBHOOKS,
    /** The application's history. It is purged this late because the deletions above add to it. */
    HISTORY,
    TENANTS,
    ACCESS,
    /**
     * The application's encryption rules. They come last, so that whatever the other deletions
     * write is still encrypted.
     */
    ENCRYPTION
  }

  /** Access ends before the data goes. A tenant must go before the role that owns it. */
  private static final List<Stage> FIRST =
      List.of(Stage.USERS, Stage.APPROVED_VALUES, Stage.TENANTS, Stage.ACCESS);

  private final StoreView store;
  private final Caller caller;
  private final ApplicationKeys application;
  private final Map<Stage, List<String>> descriptions = new EnumMap<>(Stage.class);
  private final Map<Stage, List<ApplicationStep>> steps = new EnumMap<>(Stage.class);
  private final Set<String> rolesInUse = new HashSet<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private long instances;
  private boolean rollingOut;

  public ApplicationDeletion(StoreView store, Caller caller, ApplicationKeys application) {
    this.store = store;
    this.caller = caller;
    this.application = application;
  }

  public StoreView store() {
    return store;
  }

  public Caller caller() {
    return caller;
  }

  public ApplicationKeys application() {
    return application;
  }

  /** Returns the keys under some prefixes, without their values and content types. */
  public List<KeyValue> keysUnder(List<String> prefixes) {
    List<KeyValue> found = new ArrayList<>();
    for (String prefix : prefixes) {
      store.forEach(
          KeyRange.prefix(prefix),
          false,
          pair -> {
            if (CompanionKey.owner(pair.key()).isEmpty()) {
              WorkMeter.hold(ENTRY_BYTES + pair.key().length);
              found.add(pair);
            }
          });
    }
    return found;
  }

  /** Formats a key count as text, such as {@code 1 key} or {@code 3 keys}. */
  public static String keys(int count) {
    return count + (count == 1 ? " key" : " keys");
  }

  /**
   * Adds an item to delete: its description for the user, such as {@code role shop-editors}, and
   * the operation that deletes it.
   */
  public void add(Stage stage, String description, ApplicationStep step) {
    describe(stage, description);
    run(stage, step);
  }

  public void describe(Stage stage, String description) {
    WorkMeter.hold(ENTRY_BYTES + 2L * description.length());
    descriptions.computeIfAbsent(stage, first -> new ArrayList<>()).add(description);
  }

  public void run(Stage stage, ApplicationStep step) {
    steps.computeIfAbsent(stage, first -> new ArrayList<>()).add(step);
  }

  /**
   * Adds a warning about something that the deletion leaves behind or waits for. It may be called
   * both while the deletion is planned and while it runs.
   */
  public void warn(String message) {
    warnings.add(message);
  }

  /** Excludes a role from the deletion, because something outside the application refers to it. */
  public void keepRole(String name) {
    rolesInUse.add(name);
  }

  /**
   * Records the number of the application's running instances, which prevent its deletion. Several
   * features may count the same instances, so the highest count is kept.
   */
  public void foundInstances(long count) {
    instances = Math.max(instances, count);
  }

  /** Reports a rollout in progress, which prevents the deletion. */
  public void foundActiveRollout() {
    rollingOut = true;
  }

  public List<String> descriptions() {
    return descriptions.values().stream().flatMap(List::stream).toList();
  }

  /** Returns the steps that follow the approval, in order. */
  public List<ApplicationStep> steps() {
    return Stream.concat(FIRST.stream(), Stream.of(Stage.values()))
        .distinct()
        .filter(stage -> stage != Stage.APPROVAL)
        .flatMap(stage -> steps(stage).stream())
        .toList();
  }

  public List<ApplicationStep> steps(Stage stage) {
    return steps.getOrDefault(stage, List.of());
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  public boolean keepsRole(String name) {
    return rolesInUse.contains(name);
  }

  public long instances() {
    return instances;
  }

  public boolean hasActiveRollout() {
    return rollingOut;
  }
}
