package io.holdfast.server.cli.audit;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.AuditRecord;
import io.holdfast.api.holdfastpb.AuditedKeys;
import io.holdfast.server.cli.text.TerminalText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A record of the audit as a line for people. */
final class AuditText {
  private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);

  private AuditText() {}

  static String of(AuditRecord record) {
    List<String> words = new ArrayList<>();
    words.add(Instant.ofEpochMilli(record.getTimeMillis()).toString());
    words.add(who(record));
    if (!record.getAddress().isEmpty()) {
      words.add("from " + record.getAddress());
    }
    words.add(record.getCall());
    record.getKeysList().forEach(keys -> words.add(text(keys)));
    if (record.getNamesCount() > 0) {
      words.add(String.join(" ", record.getNamesList()));
    }
    if (record.getRevision() > 0) {
      words.add("at revision " + record.getRevision());
    }
    if (!record.getRefusal().isEmpty()) {
      words.add("refused: " + record.getRefusal());
    }
    return TerminalText.line(String.join("  ", words));
  }

  private static String who(AuditRecord record) {
    if (record.getByCluster()) {
      return "(the cluster itself)";
    }
    return record.getUser().isEmpty() ? "(nobody in particular)" : record.getUser();
  }

  private static String text(AuditedKeys keys) {
    String deed =
        switch (keys.getDeed()) {
          case PUT -> "put ";
          case DELETE -> "deleted ";
          case NOTHING, UNRECOGNIZED -> "";
        };
    String first = keys.getKey().toStringUtf8();
    if (keys.getRangeEnd().isEmpty()) {
      return deed + first;
    }
    boolean isOpen = keys.getRangeEnd().equals(OPEN_END);
    String count = keys.getCount() > 0 ? " (" + keys.getCount() + " keys)" : "";
    return deed
        + "["
        + first
        + ", "
        + (isOpen ? "..." : keys.getRangeEnd().toStringUtf8())
        + ")"
        + count;
  }
}
