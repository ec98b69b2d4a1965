package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.identity.Identities;
import io.holdfast.server.service.Secrecy;
import io.holdfast.server.service.SecretService;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * Marks which values of a response are secrets, for a client that displays them and sends the
 * header {@code Holdfast-Masks: true}. For other clients it does nothing. Each object is used once.
 */
public final class Masks {
  public static final String HEADER = "Holdfast-Masks";

  /** The parts of one value that a client must mask. */
  public record Mask(
      @Schema(description = "Whether the value is or contains a secret, and must be masked.")
          Boolean secret,
      @Schema(
              description =
                  "The parts to mask, each as [from, to) in UTF-16 code units. If a secret has"
                      + " none, mask all of it.")
          List<List<Integer>> masks) {
    static Mask of(Secrecy found) {
      return new Mask(
          found.isMasked(),
          found.parts().isEmpty()
              ? null
              : found.parts().stream().map(part -> List.of(part.from(), part.to())).toList());
    }
  }

  private record Shown(Entry.Key name, Entry.Value content, String contentType) {}

  private final Exchange exchange;
  private final boolean wanted;
  private final List<Shown> shown = new ArrayList<>();
  private final IdentityHashMap<Entry.Value, Mask> found = new IdentityHashMap<>();

  public Masks(Exchange exchange) {
    this.exchange = exchange;
    this.wanted = areWanted(exchange);
  }

  private static boolean areWanted(Exchange exchange) {
    String value = Optional.ofNullable(exchange.header(HEADER)).orElse("false");
    if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
      throw Problem.badRequest("invalid-header", HEADER + " must be true or false.");
    }
    return Boolean.parseBoolean(value);
  }

  /**
   * Returns, for each value in order, which parts of it are secret. It uses the permissions of the
   * request's caller. Call it only inside {@link Exchange#work}.
   *
   * @param root the key prefix of the layers, such as {@code config/}; empty lets the store decide
   */
  public static List<Secrecy> classify(
      Exchange exchange, Optional<String> root, List<SecretService.Value> values) {
    return exchange
        .useCases()
        .extensions()
        .get(SecretService.class)
        .classify(Identities.callerOf(exchange.identity()), root, values);
  }

  /**
   * Adds to each entry of the list which parts of its value are secret, if the client asked for
   * that.
   */
  public static CompletionStage<Void> addTo(List<Entry> entries, Exchange exchange) {
    Masks masks = new Masks(exchange);
    entries.forEach(one -> masks.add(one.name(), one.content(), one.contentType()));
    return masks
        .find()
        .thenAccept(done -> entries.replaceAll(one -> one.withContent(masks.on(one.content()))));
  }

  /**
   * Registers a value of the response, so that {@link #find} checks it for secrets. The value and
   * its content type may be null.
   */
  public void add(Entry.Key name, Entry.Value content, String contentType) {
    if (wanted && content != null) {
      shown.add(new Shown(name, content, contentType));
    }
  }

  public CompletionStage<Void> find() {
    if (shown.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    return exchange
        .work(
            0,
            () -> classify(exchange, Optional.empty(), shown.stream().map(Masks::value).toList()))
        .thenAccept(
            all -> {
              for (int at = 0; at < all.size(); at++) {
                found.put(shown.get(at).content, Mask.of(all.get(at)));
              }
            });
  }

  private static SecretService.Value value(Shown one) {
    ByteString key = one.name.key() == null ? one.name.keyBase64() : one.name.key().bytes();
    ByteString bytes =
        one.content.value() == null ? one.content.valueBase64() : one.content.value().bytes();
    WorkMeter.hold((long) key.size() + bytes.size());
    return new SecretService.Value(
        key.toStringUtf8(), Octets.of(bytes.toByteArray()), Optional.ofNullable(one.contentType));
  }

  /**
   * Returns a copy of a value that also says which parts of it are secret. Returns the value
   * unchanged if it was not passed to {@link #add}. Call it after {@link #find}.
   */
  public Entry.Value on(Entry.Value content) {
    return found.containsKey(content)
        ? new Entry.Value(content.value(), content.valueBase64(), found.get(content))
        : content;
  }
}
