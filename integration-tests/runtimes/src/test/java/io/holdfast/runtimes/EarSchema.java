package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schemas;
import jakarta.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that one schema covers all modules of the EAR, each with its own files. */
final class EarSchema {
  private static final String OWN = "config/shop/";

  private EarSchema() {}

  static void check(EnterpriseServer kind, Connection connection, RunningApplication server) {
    KeyRange published = KeyRange.prefix("holdfast/schemas/" + OWN + "@application/");
    List<String> texts =
        server.await(
            () ->
                connection.range(published).keyValues().stream()
                    .map(one -> one.value().asUtf8())
                    .toList(),
            all -> !all.isEmpty(),
            "a schema");
    assertEquals(1, texts.size());
    Schemas schemas = Administration.of(connection).schemas();
    // During the deployment of an EAR, Payara does not announce web components that are not beans.
    assertEquals(
        kind == EnterpriseServer.PAYARA ? List.of("office.rate") : List.of(),
        Stream.of("stock.size", "stock.rate", "front.size", "front.rate", "office.rate")
            .filter(
                name ->
                    schemas.check(List.of(PutRequest.of(OWN + name, "ten"))).isValid()
                        || !schemas.check(List.of(PutRequest.of(OWN + name, "10"))).isValid())
            .toList());
    assertEquals(
        Stream.of("/front/read/color", "/office/color")
            .map(
                path ->
                    server
                        .await(
                            () -> server.get(path), body -> body.matches("(red|blue|none).*"), path)
                        .replaceFirst(" .*", ""))
            .collect(Collectors.toSet()),
        RunningApplication.json(texts.get(0))
            .getJsonArray("properties")
            .getValuesAs(JsonObject.class)
            .stream()
            .filter(one -> one.getString("name").equals("color"))
            .map(one -> one.getString("default", "unknown"))
            .collect(Collectors.toSet()));
  }
}
