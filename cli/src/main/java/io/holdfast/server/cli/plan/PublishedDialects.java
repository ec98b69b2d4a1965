package io.holdfast.server.cli.plan;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schema;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The dialects that applications have published with their schemas. Thread-safe. */
public final class PublishedDialects {
  private final Connection store;
  private final Set<String> targets;
  private final Map<String, Optional<Dialect>> found = new ConcurrentHashMap<>();

  /** For many applications: those without a schema cost no request. */
  public PublishedDialects(Connection store) {
    this.store = store;
    targets =
        Plans.ifAvailable(() -> Administration.of(store).schemas().list()).stream()
            .flatMap(List::stream)
            .map(Schema::target)
            .collect(Collectors.toSet());
  }

  public Optional<Dialect> of(String target) {
    return targets.contains(target)
        ? found.computeIfAbsent(target, any -> of(store, target))
        : Optional.empty();
  }

  /** That of the newest schema in effect; empty if the user sees none. */
  public static Optional<Dialect> of(Connection store, String target) {
    return Plans.ifAvailable(() -> Administration.of(store).schemas().get(target)).stream()
        .flatMap(List::stream)
        .filter(schema -> !schema.id().isEmpty())
        .flatMap(schema -> schema.document().stream())
        .findFirst()
        .flatMap(document -> SchemaJson.read(document.asUtf8()))
        .map(ApplicationSchema::dialect);
  }
}
