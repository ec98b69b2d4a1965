package io.holdfast.config.core.apply;

import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * What is known about how the application uses one property, from which its {@link Evidence} state
 * follows, such as applied, rejected or read only at startup. Facts may be added in any order; only
 * {@link #decide} ranks them. Not thread-safe.
 */
public final class Facts {
  private final String name;
  private final boolean changed;
  private final Set<String> rejecting = new TreeSet<>();
  private final Set<String> stale = new TreeSet<>();
  private final Set<String> earlier = new TreeSet<>();
  private final Set<String> waiting = new TreeSet<>();
  private final Set<String> possible = new TreeSet<>();
  private final Set<String> users = new TreeSet<>();
  private final Set<String> sectionReaders = new TreeSet<>();
  private Optional<Boolean> sameAsBuild = Optional.empty();
  private Optional<String> override = Optional.empty();
  private Optional<String> ignored = Optional.empty();
  private boolean rejected;
  private boolean used;
  private BooleanSupplier differsFromStart = () -> false;
  private BooleanSupplier repeatsOwnValue = () -> false;

  /**
   * Starts collecting how the application uses a property, with no reads recorded yet.
   *
   * @param changed whether its effective value has changed since startup
   */
  public Facts(String name, boolean changed) {
    this.name = name;
    this.changed = changed;
  }

  /** Records that the property was fixed at build time, to the stored value or to another. */
  public void fixedAtBuildTime(boolean sameValue) {
    sameAsBuild = Optional.of(sameValue);
  }

  /**
   * Records that a higher-priority configuration source or key overrides the property. If this is
   * called several times, the first {@code source} is kept.
   */
  public void overriddenBy(String source) {
    override = override.or(() -> Optional.of(source));
  }

  /** Records that the application as a whole rejects the value as invalid. */
  public void rejected() {
    rejected = true;
  }

  public void rejectedBy(Collection<String> targets) {
    rejected |= !targets.isEmpty();
    rejecting.addAll(targets);
  }

  /** Records that the store cannot set the property. */
  public void ignored(String reason) {
    ignored = Optional.of(reason);
  }

  /**
   * Records the names of application code that is known to still use an outdated value of the
   * property.
   */
  public void keptBy(Collection<String> readers) {
    stale.addAll(readers);
  }

  /**
   * Records the names of application code that has read an earlier value of the property, and was
   * not seen to read the property again.
   */
  public void readEarlierBy(Collection<String> readers) {
    earlier.addAll(readers);
  }

  /**
   * Records the name of application code that will read the property only once, and has not run
   * yet.
   */
  public void awaitedBy(String reader) {
    waiting.add(reader + " (not run yet)");
  }

  /**
   * Records the names of application code that might still use an outdated value of the property.
   * Whether it does is not known.
   */
  public void possiblyKeptBy(Collection<String> readers) {
    possible.addAll(readers);
  }

  /**
   * Records code that has read a parent of this property at startup, such as {@code db} for {@code
   * db.url}.
   */
  public void sectionReadBy(Collection<String> readers) {
    sectionReaders.addAll(readers);
  }

  /** Records that the current value was looked up, or injected into these targets. */
  public void used(Collection<String> targets) {
    used = true;
    users.addAll(targets);
  }

  /**
   * Sets two tests on the property's effective value, which {@link #decide} runs only if it needs
   * them.
   *
   * @param differsFromStart whether the application has started with another value
   * @param repeatsOwnValue whether it would have the same value without the store
   */
  public void compareWith(BooleanSupplier differsFromStart, BooleanSupplier repeatsOwnValue) {
    this.differsFromStart = differsFromStart;
    this.repeatsOwnValue = repeatsOwnValue;
  }

  /**
   * Returns the property's state, such as applied or rejected. Any problem takes precedence over a
   * successful read.
   */
  public Evidence decide(ListedProperties listed) {
    if (sameAsBuild.isPresent()) {
      return sameAsBuild.get()
          ? is(State.APPLIED, "the value of the build stays in effect")
          : is(State.BUILD_TIME, "");
    } else if (override.isPresent()) {
      return is(State.OVERRIDDEN, override.get());
    } else if (rejected) {
      return is(State.REJECTED, String.join(", ", rejecting));
    } else if (ignored.isPresent()) {
      return unlessRepeated(ignored.get());
    } else if (listed.needsRestart(name) && differsFromStart.getAsBoolean()) {
      return is(State.STARTUP, ListedProperties.READER);
    } else if (listed.isLive(name) && stale.isEmpty()) {
      return is(State.APPLIED, "listed in " + ConfigSetting.LIVE_PROPERTIES.key());
    }
    return ofReaders(listed.needsRestart(name));
  }

  private Evidence ofReaders(boolean listedForRestart) {
    Set<String> once = new TreeSet<>(waiting);
    List.of(stale, earlier).forEach(once::addAll);
    if (!stale.isEmpty() || (changed && !once.isEmpty())) {
      return is(State.STARTUP, String.join(", ", once));
    } else if (!waiting.isEmpty()) {
      return unlessRepeated(String.join(", ", waiting));
    } else if (changed && !possible.isEmpty() && !listedForRestart) {
      return is(
          State.UNREAD,
          "it is not known whether %s keeps the previous value; list the property in %s or %s"
              .formatted(
                  Collections.min(possible),
                  ConfigSetting.LIVE_PROPERTIES.key(),
                  ConfigSetting.RESTART_PROPERTIES.key()));
    } else if (used) {
      return is(State.APPLIED, String.join(", ", users));
    }
    return changed && !sectionReaders.isEmpty()
        ? is(State.STARTUP, String.join(", ", sectionReaders))
        : unlessRepeated("");
  }

  /**
   * Returns the state of a property that nothing has read. That is "unread", or "applied" if it has
   * not changed since startup and the application would have the same value without the store.
   */
  private Evidence unlessRepeated(String whyUnread) {
    return !changed && repeatsOwnValue.getAsBoolean()
        ? is(State.APPLIED, Evidence.REPEATED)
        : is(State.UNREAD, whyUnread);
  }

  private Evidence is(State state, String detail) {
    return new Evidence(name, state, detail);
  }
}
