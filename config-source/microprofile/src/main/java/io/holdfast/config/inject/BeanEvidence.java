package io.holdfast.config.inject;

import io.holdfast.config.core.apply.Facts;
import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.internal.evidence.Observation;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.evidence.Readers;
import io.holdfast.config.internal.evidence.Reads;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.config.Config;

/** Reports how the beans of a container have used a changed property. Thread-safe. */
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
  public Set<String> declaredNames() {
    Set<String> names = new HashSet<>(catalog.startupCode().namesRead());
    catalog.ownClasses().values().forEach(own -> own.forEach(point -> names.add(point.root())));
    names.remove("");
    return names;
  }

  @Override
  public boolean readsOnce(String name, List<Reads.Reader> observed) {
    // Until the first change, it is not known which properties a mapping has, so use its prefix.
    Set<ValuePoint> points = values.declaredFrom(name, false);
    values.groups().stream()
        .filter(one -> name.startsWith(one.prefix() + "."))
        .forEach(points::add);
    return !restart.readersOf(name, points, observed).isEmpty() && !isFixedAtBuildTime(name);
  }

  @Override
  public List<String> liveSettings() {
    return restart.dataSources.liveInSchema();
  }

  @Override
  public boolean isFixedAtBuildTime(String name) {
    return ignored.isFixedAtBuildTime(name);
  }

  @Override
  public void addFacts(Observation seen, Facts facts) {
    String name = seen.name();
    if (ignored.isFixedAtBuildTime(name)) {
      facts.fixedAtBuildTime(!ignored.standing().containsKey(name));
      return;
    }
    Set<ValuePoint> points = values.declaredFrom(name, seen.removed());
    List<String> titles = points.stream().map(ValuePoint::title).toList();
    StartupCode code = catalog.startupCode();
    findings.addTo(facts, name);
    restart.dataSources.following(name).forEach(title -> facts.used(List.of(title)));
    facts.rejectedBy(findings.rejecting(one -> titles.contains(one.target())));
    facts.rejectedBy(
        code.providedFrom(name).stream()
            .filter(point -> !seen.removed() && !converts(point))
            .map(ValuePoint::title)
            .toList());
    List<RestartRequired.Reader> readers = restart.readersOf(name, points, seen.readers());
    for (RestartRequired.Reader reader : readers) {
      if (!reader.exists()) {
        facts.awaitedBy(reader.title());
      } else if (seen.changed() && (seen.derived() || reader.observed())) {
        facts.readEarlierBy(List.of(reader.title()));
      }
    }
    facts.possiblyKeptBy(code.possibleReadersOf(name, points));
    // True if the property's own value has changed, and not just a property that it refers to with
    // ${...}. Such a change is held back if some code would keep the old value. Any code that reads
    // the property thus has the new value.
    boolean compared = seen.changed() && !seen.derived();
    // True if the property may be reported as used only after a lookup of it was seen at run time.
    // An injection point alone does not always prove a use: a @Dependent bean, for example, may
    // never have been created. Config mappings are normally exempt, because injecting one makes no
    // lookup that could be seen.
    boolean needsLookup =
        points.stream().anyMatch(code::isTriedByCreation)
            || (!readers.isEmpty()
                && !compared
                && points.stream().noneMatch(ValuePoint.Group.class::isInstance));
    boolean injected = points.stream().anyMatch(point -> !values.isUncalled(point, name));
    if (injected && (!needsLookup || seen.lookedUp())) {
      facts.used(titles);
    }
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
