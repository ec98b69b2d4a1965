package io.holdfast.config.core.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.core.apply.FakeAdapter.Step;
import io.holdfast.config.core.apply.FakeTarget.Kind;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.status.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cases that are rare or absent in the simulation. {@link ChangeLoopSimulationTest} has the general
 * rules.
 */
@Tag("unit")
class ChangeLoopTest {
  private final List<FakeTarget> targets = new ArrayList<>();
  private Snapshots store = FakeTarget.snapshots(ConfigSnapshot.EMPTY);
  private final FakeAdapter adapter = new FakeAdapter(targets, store, true);
  private boolean publicationRequested;
  private final ChangeLoop loop =
      new ChangeLoop(
          adapter, new Findings(), store, () -> store, () -> publicationRequested = true);
  private Outcome outcome = Outcome.APPLIED;

  @Test
  void aRejectionEndsWithTheRejectionThatCausedIt() {
    add("login", Kind.CONVERTER, values -> values.size() == 2, "user", "password");
    add("pool", Kind.CONVERTER, values -> values.size() == 2, "url", "user");
    apply(Map.of("url", "db", "user", "shop"));
    assertEquals(Set.of("login", "pool"), outcome.rejected().keySet());

    apply(Map.of("password", "secret"));

    assertEquals(Map.of("url", "db", "user", "shop", "password", "secret"), visible());
    assertTrue(outcome.complete());
  }

  @Test
  void aRefusalStandsIfAnInvalidValueOfAnotherInputArrivesDuringTheCommit() {
    add("pool", Kind.REFRESHED_BEAN, values -> !values.containsKey("url"), "url", "size");
    add("size", Kind.CONVERTER, values -> false, "size");
    duringNextCommit(() -> write(Map.of("size", "many")));

    apply(Map.of("url", "wrong"));

    assertEquals(Map.of(), visible());
    assertEquals(Set.of("pool", "size"), outcome.rejected().keySet());
  }

  @Test
  void anUndoPublishesNothingInvalidIfAWriteArrivesDuringTheCommit() {
    add("range", Kind.CONVERTER, values -> values.size() == 2, "min", "max");
    add("limit", Kind.SETTER, values -> false, "max");
    duringNextCommit(() -> write(Map.of("greeting", "hello")));

    apply(Map.of("min", "5", "max", "9"));

    assertEquals(Map.of("greeting", "hello"), visible());
  }

  @Test
  void aBeanThatRefusesAPartialUndoGetsAllItsPreviousValues() {
    FakeTarget range = add("range", Kind.REFRESHED_BEAN, both -> both.size() == 2, "min", "max");
    add("limit", Kind.SETTER, values -> false, "max");

    apply(Map.of("min", "5", "max", "9"));

    assertEquals(Map.of(), visible());
    assertEquals(Map.of(), range.values);
  }

  @Test
  void aSecondRefusalAlsoUndoesWhatTheFirstCommitChanged() {
    add("pool", Kind.REFRESHED_BEAN, values -> !values.containsKey("url"), "url", "size");
    duringNextCommit(
        () -> {
          write(Map.of("size", ""));
          duringNextCommit(() -> write(Map.of("greeting", "hello")));
        });

    apply(Map.of("url", "wrong", "size", "1"));

    assertEquals(Map.of("greeting", "hello"), visible());
  }

  @Test
  void aRefusalEndsIfTheSecondThreadHasPublishedTheMissingInput() {
    add("login", Kind.CONVERTER, values -> values.size() == 2, "user", "password");
    add("pool", Kind.REFRESHED_BEAN, values -> values.size() == 2, "url", "user");
    duringNextCommit(
        () -> {
          write(Map.of("password", "secret"));
          loop.publishDuringCommit();
        });

    apply(Map.of("url", "db", "user", "shop"));

    assertEquals(Set.of(), outcome.rejected().keySet());
    assertEquals(Map.of("url", "db", "user", "shop", "password", "secret"), visible());
  }

  @Test
  void aBeanThatRefusesWhatRemainsAfterACorrectionGetsAllItsPreviousValues() {
    FakeTarget range = add("range", Kind.REFRESHED_BEAN, both -> both.size() == 2, "min", "max");
    add("limit", Kind.SETTER, values -> false, "max");
    duringNextCommit(() -> write(Map.of("max", "")));

    apply(Map.of("min", "5", "max", "9"));

    assertEquals(Map.of(), visible());
    assertEquals(Map.of(), range.values);
  }

  @Test
  void anUndoKeepsAValueThatWasAcceptedEarlierInTheSameRun() {
    add("limit", Kind.SETTER, values -> !values.containsValue("bad"), "max");
    add("other", Kind.SETTER, values -> false, "other");
    duringNextCommit(() -> write(Map.of("max", "bad")));

    apply(Map.of("max", "9", "other", "1"));

    assertEquals(Map.of("max", "9"), visible());
  }

  @Test
  void theLoopContinuesAfterAnUnexpectedExceptionInACommit() {
    FakeTarget limit = add("limit", Kind.SETTER, values -> true, "max");
    duringNextCommit(
        () -> {
          throw new IllegalStateException();
        });
    assertThrows(IllegalStateException.class, () -> apply(Map.of("max", "1")));

    apply(Map.of("max", "2"));

    assertFalse(publicationRequested, "the failed commit still counts as running");
    assertEquals(Map.of("max", "2"), limit.values);
    assertTrue(outcome.complete());
  }

  @Test
  void aPropertyThatNeedsARestartChangesNowhereUntilItsReaderHasGone() {
    FakeTarget field = add("field", Kind.CONVERTER, values -> true, "directory", "size");
    adapter.readOnce.add("directory");

    apply(Map.of("directory", "new", "size", "1"));
    apply(Map.of("size", "2"));

    assertEquals(Map.of("size", "2"), visible());
    assertEquals(Map.of("size", "2"), field.values);
    assertEquals(Set.of("directory"), outcome.restartRequired());
    assertTrue(outcome.complete() && outcome.startable());

    adapter.readOnce.clear();
    loop.apply(result -> outcome = result.outcome());
    assertEquals(Map.of("directory", "new", "size", "2"), field.values);
    assertEquals(Outcome.APPLIED, outcome);
  }

  @Test
  void aValueThatNeedsARestartIsStillValidated() {
    add("field", Kind.CONVERTER, values -> false, "directory");
    adapter.readOnce.add("directory");

    apply(Map.of("directory", "invalid"));

    assertEquals(Set.of("field"), outcome.rejected().keySet());
    assertEquals(Set.of(), outcome.restartRequired());
    assertFalse(outcome.startable());
  }

  @Test
  void whatIsInvalidWithoutAHeldBackValueWaitsForTheRestartToo() {
    add("range", Kind.CONVERTER, values -> values.size() == 2, "min", "max");
    adapter.readOnce.addAll(Set.of("max", "hosts[0]"));

    apply(Map.of("min", "5", "max", "9", "hosts[0]", "a", "hosts[1]", "b", "greeting", "hello"));

    assertEquals(Map.of("greeting", "hello"), visible());
    assertEquals(Set.of("min", "max", "hosts[0]", "hosts[1]"), outcome.restartRequired());
    assertEquals(Map.of(), outcome.rejected());
  }

  @Test
  void aRestartThatOnlyTheCommitRevealsUndoesTheProperty() {
    FakeTarget bean = add("bean", Kind.REFRESHED_BEAN, values -> true, "url", "size");
    add("limit", Kind.SETTER, values -> false, "max");
    adapter.readOnceUnnoticed.add("url");
    duringNextCommit(() -> write(Map.of("greeting", "hello")));

    apply(Map.of("url", "new", "size", "1", "max", "9"));

    assertEquals(Map.of("size", "1", "greeting", "hello"), visible());
    assertEquals(Map.of("size", "1"), bean.values);
    assertEquals(Set.of("url"), outcome.restartRequired());
  }

  private FakeTarget add(
      String name, Kind kind, Predicate<Map<String, String>> isValid, String... inputs) {
    FakeTarget target = new FakeTarget(name, kind, Set.of(inputs), isValid);
    targets.add(target);
    return target;
  }

  private void duringNextCommit(Runnable action) {
    adapter.during =
        step -> {
          if (step == Step.SET) {
            adapter.during = any -> {};
            action.run();
          }
        };
  }

  private void write(Map<String, String> texts) {
    store = FakeTarget.changed(store, texts);
    loop.arrived();
  }

  private void apply(Map<String, String> texts) {
    write(texts);
    loop.apply(result -> outcome = result.outcome());
  }

  private Map<String, String> visible() {
    return FakeTarget.readAll(adapter.visible);
  }
}
