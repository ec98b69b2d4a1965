package io.holdfast.server.configuration.manage;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the errors (refusals) and warnings of one request, such as the creation of an
 * application. Not thread-safe: the request's tasks add to it one after another.
 */
public final class Findings {
  private static final int QUOTED_CHARS_MAX = 120;

  private final List<ApplicationFinding> all = new ArrayList<>();

  void refuse(Kind kind, String message, String remedy) {
    add(kind, true, message, remedy);
  }

  public void invalid(String what, String value, String remedy) {
    refuse(Kind.INVALID, "invalid " + what + ": \"" + quoted(value) + "\"", remedy);
  }

  void warn(String message) {
    add(Kind.OTHER, false, message, "");
  }

  void add(Kind kind, boolean refusal, String message, String remedy) {
    all.add(
        ApplicationFinding.newBuilder()
            .setKind(kind)
            .setRefusal(refusal)
            .setMessage(message)
            .setRemedy(remedy)
            .build());
  }

  /** Truncates user input for an error message, which must fit in a gRPC status. */
  public static String quoted(String text) {
    return Ascii.truncate(
        CharMatcher.javaIsoControl().replaceFrom(text, ' '), QUOTED_CHARS_MAX, "...");
  }

  boolean hasRefusal() {
    return all.stream().anyMatch(ApplicationFinding::getRefusal);
  }

  public List<ApplicationFinding> all() {
    return List.copyOf(all);
  }

  /** Throws a {@link StoreException} for the first error, if there is one. Warnings are ignored. */
  public void requireNone() {
    for (ApplicationFinding one : all) {
      if (one.getRefusal()) {
        throw new StoreException(
            one.getKind() == Kind.INVALID
                ? EtcdError.INVALID_APPLICATION
                : EtcdError.APPLICATION_STATE,
            (one.getMessage() + ". " + one.getRemedy()).strip());
      }
    }
  }
}
