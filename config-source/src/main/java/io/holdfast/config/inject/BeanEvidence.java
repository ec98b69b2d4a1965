package io.holdfast.config.inject;

import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.internal.evidence.Observation;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Readers;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.eclipse.microprofile.config.Config;

/** What the beans of a container have done with a changed property. Thread-safe. */
final class BeanEvidence implements Readers {
  private final BeanCatalog catalog;
  private final LiveValues values;
  private final Findings findings;
  private final IgnoredProperties ignored;
  private final RestartRequired restart;

  BeanEvidence(
      BeanCatalog catalog,
      LiveValues values,
      Findings findings,
      IgnoredProperties ignored,
      RestartRequired restart) {
    this.catalog = catalog;
    this.values = values;
    this.findings = findings;
    this.ignored = ignored;
    this.restart = restart;
  }

  @Override
  public Config config() {
    return values.reader().config();
  }

  @Override
  public Optional<Evidence> ofBuild(String name) {
    if (!ignored.isFixedAtBuildTime(name)) {
      return Optional.empty();
    }
    return Optional.of(
        ignored.standing().containsKey(name)
            ? new Evidence(name, State.BUILD_TIME, "")
            : new Evidence(name, State.APPLIED, "the value of the build stays in effect"));
  }

  /** The weakest result counts: one reader that has applied a value does not vouch for another. */
  @Override
  public Optional<Evidence> of(Observation seen) {
    String name = seen.name();
    Set<ValuePoint> points = values.declaredFrom(name, seen.removed());
    List<String> rejecting =
        new ArrayList<>(
            findings.rejecting(
                one ->
                    one.holds(name)
                        || points.stream().map(ValuePoint::title).anyMatch(one.target()::equals)));
    catalog.startupCode().providedFrom(name).stream()
        .filter(point -> !seen.removed() && !converts(point))
        .forEach(point -> rejecting.add(point.title()));
    if (!rejecting.isEmpty()) {
      return Optional.of(seen.is(State.REJECTED, rejecting));
    }
    List<RestartRequired.Reader> readers = restart.readersOf(name, points, seen.readers());
    Set<String> stale = new HashSet<>(findings.staleReadersOf(name));
    Set<String> later = new HashSet<>();
    for (RestartRequired.Reader reader : readers) {
      if (!reader.exists()) {
        later.add(reader.title() + " (not run yet)");
      } else if (seen.changed() && seen.derived()) {
        stale.add(reader.title());
      }
    }
    if (!stale.isEmpty() || (seen.changed() && !later.isEmpty())) {
      stale.addAll(later);
      return Optional.of(seen.is(State.STARTUP, stale));
    }
    if (!later.isEmpty()) {
      return Optional.of(seen.is(State.UNREAD, later));
    }
    List<String> unknown = catalog.startupCode().possibleReadersOf(name, points);
    if (seen.changed() && !unknown.isEmpty() && !restart.listed.needsRestart(name)) {
      return Optional.of(ListedProperties.unknown(name, unknown));
    }
    // A dependent bean may never have been created; a mapping is injected without a lookup.
    boolean needsLookup =
        points.stream().anyMatch(catalog.startupCode()::isTriedByCreation)
            || (!readers.isEmpty()
                && points.stream().noneMatch(ValuePoint.Group.class::isInstance));
    return points.isEmpty() || (needsLookup && !seen.lookedUp())
        ? Optional.empty()
        : Optional.of(seen.is(State.APPLIED, points.stream().map(ValuePoint::title).toList()));
  }

  private boolean converts(ValuePoint point) {
    try {
      RawValues.unnoticed(() -> values.reader().read(point));
      return true;
    } catch (RuntimeException unusable) {
      return false;
    }
  }
}
