package io.holdfast.server.rest;

import io.vertx.core.http.HttpServerResponse;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The fields of a request that mean nothing here. Newer clients send such fields, so they are no
 * error; but whoever mistyped a name finds it in a header of the answer.
 */
final class PassedOver implements Consumer<String> {
  static final String HEADER = "Holdfast-Ignored-Fields";
  private static final int NAMES_MAX = 10;

  /** What is longer, or has other characters, does not belong into a header. */
  private static final Pattern NAME = Pattern.compile("[\\w.\\[\\]-]{1,100}");

  private final Set<String> names = new LinkedHashSet<>();

  @Override
  public void accept(String name) {
    if (names.size() < NAMES_MAX && NAME.matcher(name).matches()) {
      names.add(name);
    }
  }

  /** Before the response's head is written. */
  void tell(HttpServerResponse response) {
    if (!names.isEmpty()) {
      response.putHeader(HEADER, String.join(", ", names));
    }
  }
}
