package io.holdfast.server.cli.gitops;

import static io.holdfast.server.cli.gitops.Comparison.CREATES;
import static io.holdfast.server.cli.gitops.Comparison.DELETES;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.schema.Placeholder;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.rpc.KeyContent;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says in which order the drafts of an application and of the shared layer must be published, so
 * that no property is missing in between.
 */
record DraftOrder(Comparison shared, Comparison application) {
  /** Returns a note on the required order; empty if the order does not matter. */
  Optional<String> note() {
    Optional<String> leaving =
        firstOf(Stream.concat(names(application, CREATES), references(Change::before)), DELETES);
    Optional<String> arriving =
        firstOf(names(application, DELETES), DELETES.negate())
            .or(() -> firstOf(references(Change::after), CREATES));
    if (leaving.isPresent() && arriving.isPresent()) {
      return Optional.of(
          ("warning: no order of the drafts is safe: %s needs its own first because of %s, and that"
                  + " of %s first because of %s; move one of them in a later change")
              .formatted(application.name(), leaving.get(), layer(), arriving.get()));
    }
    return leaving
        .or(() -> arriving)
        .map(
            name ->
                "warning: publish the draft of %s %s that of %s, because of %s"
                    .formatted(
                        application.name(),
                        leaving.isPresent() ? "before" : "after",
                        layer(),
                        name));
  }

  private String layer() {
    return "the shared layer" + (shared.name().equals(Layer.SHARED) ? "" : " " + shared.name());
  }

  /**
   * Returns the first name in {@code properties} that the shared layer also changes, counting only
   * the changes that match {@code inShared}, such as deletions. Different spellings of a name count
   * as the same property.
   */
  private Optional<String> firstOf(Stream<String> properties, Predicate<Change> inShared) {
    Dialect dialect = application.merged().dialect();
    Set<String> units = names(shared, inShared).map(dialect::unit).collect(Collectors.toSet());
    return properties.filter(name -> units.contains(dialect.unit(name))).findFirst();
  }

  private static Stream<String> names(Comparison one, Predicate<Change> wanted) {
    return one.names(wanted).map(ProfileNames::plain);
  }

  /**
   * Returns the property names that the application's changed values refer to with {@code ${...}}.
   *
   * @param side selects the old or the new value of each change
   */
  private Stream<String> references(Function<Change, Optional<KeyContent>> side) {
    return application.changes().all().stream()
        .flatMap(change -> side.apply(change).stream())
        .flatMap(content -> Placeholder.in(content.value().asUtf8()).stream())
        .map(Placeholder::name);
  }
}
