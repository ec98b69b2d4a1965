package io.holdfast.server.configuration.change;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import io.holdfast.server.configuration.change.Event.Kind;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Findings.Quote;
import io.holdfast.server.configuration.change.machine.Progression;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Turn;
import io.holdfast.server.configuration.model.SkippedApproval;
import io.holdfast.server.error.EtcdError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the records of feature level 11 and lower, which have no events, and store some facts
 * only as sentences. No other code reads those sentences.
 */
final class EarlierRecords {
  private static final String REVERT = "Revert ";
  private static final String RESTORE = "Deadline of ";
  private static final Pattern BY_USER =
      Pattern.compile(
          "(?s)(aborted|promoted|its restarts were stopped)(?: by (.+?))?(?:: (.*)| in stage .*)?");
  private static final Pattern BEFORE_QUOTE =
      Pattern.compile("(?s)(?:stage \\d+ \\(.*?\\): |holdfast: )?.*?(?=: |; | \\(|$)");

  private final ObjectNode record;
  private final JsonNode draft;
  private final long updatedMillis;
  private final List<Event> events = new ArrayList<>();

  private EarlierRecords(ObjectNode record) {
    this.record = record;
    this.draft = record.path("draft");
    this.updatedMillis = record.path("updatedMillis").asLong();
  }

  /** Adds what a record lacks, with the events that its fields imply. */
  static void upgrade(ObjectNode record) throws IOException {
    new EarlierRecords(record).upgrade();
  }

  /**
   * Adds the fields from which a member of level 11 reads approvals, so that any leader can
   * continue a rollout during a rolling upgrade.
   */
  static void addFieldsOfLevel11(ObjectNode record, Rollout rollout) {
    Timeline timeline = rollout.timeline();
    Event none = Event.of(Kind.APPROVED, "", 0, "");
    Event approval = Iterables.getLast(timeline.approvals(), none);
    Event rejection = timeline.rejection().orElse(none);
    ObjectNode draft = record.withObjectProperty("draft");
    draft
        .put("approver", approval.user())
        .putPOJO("approverRoles", approval.roles())
        .putPOJO("approval", approval.signature())
        .putObject("rejection")
        .put("user", rejection.user())
        .put("message", rejection.detail())
        .put("millis", rejection.millis());
    Event request =
        timeline.last(Kind.KEEP_REQUESTED).filter(one -> !one.other().exists()).orElse(none);
    draft.withObjectProperty("deadline").putPOJO("cancelRequestedBy", request.actor());
    record
        .withObjectProperty("start")
        .put("emergency", timeline.skippedApproval().isPresent())
        .putPOJO("skip", timeline.skippedApproval().orElse(new SkippedApproval("", "")));
  }

  static void addDefault(JsonNode parent, String field, Object none) {
    if (parent instanceof ObjectNode object && !object.has(field)) {
      object.set(field, RolloutJson.JSON.valueToTree(none));
    }
  }

  private void upgrade() throws IOException {
    addDefault(draft, "approval", Signature.NONE);
    addDefault(draft, "authorSubject", "");
    addDefault(draft, "reached", List.of());
    addDefault(draft, "users", List.of());
    addDefault(draft, "deadline", Deadline.NONE);
    addDefault(draft, "purpose", purpose());
    addDefault(draft.path("approval"), "subject", "");
    addDefault(record.path("start"), "signature", Signature.NONE);
    addDefault(record.at("/start/signature"), "subject", "");
    addDefault(record.path("run"), "options", Run.Options.NONE);
    addDefault(record.path("run"), "places", Run.Places.NONE);
    addDefault(record.path("run"), "turn", Turn.NONE);
    addDefault(record.at("/run/options"), "exits", Run.Exits.NONE);
    addDefault(record.at("/run/options"), "lenient", false);
    addDefault(record, "findings", Findings.NONE);
    addDefault(record.path("findings"), "failure", Findings.Failure.NONE);
    add(Kind.CREATED, draft.path("author").asText(), draft.path("createdMillis").asLong(), "");
    if (!draft.path("approver").asText().isEmpty()) {
      events.add(
          Event.approval(
              draft.path("approver").asText(),
              0,
              RolloutJson.JSON.treeToValue(draft.path("approval"), Signature.class),
              draft.path("approverRoles").valueStream().map(JsonNode::asText).toList()));
    }
    if (!record.path("state").asText().equals("DRAFT")) {
      addStart();
      addEnd();
      addDeadline();
    }
    JsonNode rejection = draft.path("rejection");
    if (!rejection.path("user").asText().isEmpty()) {
      add(
          Kind.REJECTED,
          rejection.path("user").asText(),
          rejection.path("millis").asLong(),
          rejection.path("message").asText());
    }
    addDefault(record.at("/findings/failure"), "headline", "");
    addDefault(record.at("/findings/failure"), "quote", Quote.NOTHING);
    addDefault(record, "events", events);
  }

  private void add(Kind kind, String user, long millis, String detail) {
    events.add(Event.of(kind, Strings.nullToEmpty(user), millis, Strings.nullToEmpty(detail)));
  }

  private Purpose purpose() {
    String message = draft.path("message").asText();
    boolean named = record.path("name").asText().startsWith("revert-");
    if (named && message.startsWith(REVERT)) {
      return new Purpose(Purpose.Kind.KEYS, new Link(message.substring(REVERT.length()), ""));
    } else if (named && message.startsWith(RESTORE) && draft.path("author").asText().isEmpty()) {
      return new Purpose(Purpose.Kind.RESTORE, new Link(message.substring(RESTORE.length()), ""));
    }
    return draft.path("keys").asInt() == 0 ? Purpose.RESTART : Purpose.KEYS;
  }

  private void addStart() {
    JsonNode start = record.path("start");
    String user = start.path("user").asText();
    long millis = start.path("millis").asLong();
    add(Kind.STARTED, purpose().kind() == Purpose.Kind.RESTORE ? "" : user, millis, "");
    if (start.path("emergency").asBoolean()) {
      String skipper = start.at("/skip/user").asText();
      add(
          Kind.APPROVAL_SKIPPED,
          skipper.isEmpty() ? user : skipper,
          millis,
          start.at("/skip/reason").asText());
    }
    if (record.at("/run/paused").asBoolean()) {
      add(Kind.PAUSED, "", 0, "");
    }
  }

  private void addEnd() {
    String[] reasons =
        record.path("reason").asText().split("(?:^|; )" + Rollout.RESTARTS_FAILED, 2);
    record.put("reason", reasons[0]);
    Matcher byUser = BY_USER.matcher(reasons[0]);
    String verb = byUser.matches() ? byUser.group(1) : "";
    String state = record.path("state").asText();
    if (state.equals("COMPLETED")) {
      if (verb.equals("promoted")) {
        add(Kind.PROMOTED, byUser.group(2), updatedMillis, "");
      }
      add(Kind.COMPLETED, "", updatedMillis, "");
      if (verb.endsWith("stopped")) {
        add(Kind.RESTARTS_STOPPED, byUser.group(2), 0, byUser.group(3));
      }
    } else if (verb.equals("aborted")) {
      add(Kind.ABORTED, byUser.group(2), updatedMillis, byUser.group(3));
    } else if (state.equals("ROLLED_BACK")) {
      addRollBack(reasons[0]);
    }
    if (reasons.length > 1) {
      add(Kind.RESTARTS_FAILED, "", 0, reasons[1]);
    }
  }

  private void addRollBack(String reason) {
    Matcher start = BEFORE_QUOTE.matcher(reason);
    String headline = start.lookingAt() ? start.group() : "";
    Quote quote = headline.equals(reason) ? Quote.NOTHING : Quote.MESSAGE;
    if (reason.startsWith(EtcdError.SCHEMA_VIOLATION.text())) {
      quote = Quote.VALUES;
    } else if (reason.contains(Progression.UNTRIED)) {
      quote = Quote.PROPERTIES;
    }
    if (record.at("/findings/failure") instanceof ObjectNode failure) {
      failure.put("headline", headline).put("quote", quote.name());
      String summary = failure.path("summary").asText();
      add(Kind.ROLLED_BACK, "", updatedMillis, summary.isEmpty() ? headline : summary);
    }
  }

  private void addDeadline() {
    JsonNode deadline = draft.path("deadline");
    JsonNode asker = deadline.path("cancelRequestedBy");
    if (!asker.path("name").asText().isEmpty()) {
      Signature signature = new Signature(0, List.of(), true, asker.path("subject").asText());
      events.add(
          new Event(
              Kind.KEEP_REQUESTED,
              asker.path("name").asText(),
              0,
              "",
              Link.NONE,
              signature,
              List.of()));
    }
    long dueMillis = deadline.path("dueMillis").asLong();
    switch (deadline.path("state").asText()) {
      case "FAILING" -> add(Kind.RESTORE_FAILED, "", dueMillis, "");
      case "RESTORED" -> add(Kind.RESTORED, "", dueMillis, "");
      case "CANCELLED" -> add(Kind.KEPT, "", 0, "");
      default -> {
        // Nothing has happened to its deadline, if it has one.
      }
    }
  }
}
