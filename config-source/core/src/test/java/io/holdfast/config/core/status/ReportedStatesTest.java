package io.holdfast.config.core.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bounded form of the states may say less than the evidence, but nothing else. */
@Tag("unit")
class ReportedStatesTest {
  @Test
  void onlyTheExceptionsAreListed() {
    ReportedStates states =
        ReportedStates.of(
            List.of(
                new Evidence("a", State.APPLIED, "a as int"),
                new Evidence("b", State.OVERRIDDEN, "EnvConfigSource")));
    assertEquals(
        """
        {"seen":7,"listed":[{"state":"overridden","by":"EnvConfigSource","names":["b"]}],\
        "others":"applied"}\
        """,
        JsonText.of(states.json(7)));
  }

  @Test
  void whatDoesNotFitHasNoState() {
    Random random = new Random(1);
    List<State> choices = List.of(State.values());
    List<Optional<State>> forms = new ArrayList<>();
    for (int round = 0; round < 60; round++) {
      List<Evidence> all = new ArrayList<>();
      State usual = choices.get(random.nextInt(choices.size()));
      for (int number = random.nextInt(600); number > 0; number--) {
        State state = random.nextInt(20) > 0 ? usual : choices.get(random.nextInt(choices.size()));
        all.add(new Evidence("größe".repeat(4) + number, state, number % 50 == 0 ? "by" : ""));
      }
      ReportedStates states = ReportedStates.of(all);
      Map<String, State> listed = new HashMap<>();
      states
          .listed()
          .forEach((group, names) -> names.forEach(one -> listed.put(one, group.state())));
      for (Evidence one : all) {
        Optional.ofNullable(listed.get(one.property()))
            .or(states::others)
            .ifPresent(state -> assertEquals(one.state(), state, one.property()));
      }
      int bytes = JsonText.of(states.json(1)).getBytes(StandardCharsets.UTF_8).length;
      assertTrue(bytes <= ReportedStates.BYTES_MAX + 64, bytes + " bytes");
      forms.add(states.others());
    }
    assertTrue(
        forms.containsAll(
            List.of(Optional.of(State.APPLIED), Optional.of(State.UNREAD), Optional.empty())));
  }
}
