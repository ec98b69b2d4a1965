package io.holdfast.server.rest;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.GeneratedPage;
import io.holdfast.server.SourceFilesTest;
import io.holdfast.server.app.openapi.DescriptionResource;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.rest.http.Problem;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generates {@code docs/reference/rest.md} from the OpenAPI document that members serve. {@link
 * EveryCallTest} generates its last section.
 */
@Tag("unit")
class RestPageTest {
  private static final String INTRODUCTION =
      """
      # REST API

      Every member serves these routes under `/api/v1` on its client port; [Other clients](../applications/other-clients.md) shows their use. This
      page is generated from the code, like `/api/v1/openapi.json`, which also describes each parameter, header and body. Every `GET` except
      `/watch` also supports `HEAD`.

      ```sh
      curl -H "Authorization: Bearer $TOKEN" 'localhost:2379/api/v1/properties?application=shop&profile=prod'
      ```

      ## Routes

      | Route | Purpose | Query parameters |
      |---|---|---|
      """;

  private static final String ERRORS =
      """

      With the header `Holdfast-Masks: true`, each value in a list has the field `secret`. `masks` then has the parts to mask, in UTF-16 code
      units; if it is absent, mask the whole value. `/properties` masks a value that is merely encrypted only with `maskEncrypted` or a `format`.

      ## Errors

      Errors are problem details (RFC 9457). Match on `type` and `reason`, because the wording can change. An error from the store also has its
      gRPC status in `code`. A failed write with `"outcome":"unknown"` may still have been applied, so retry it with `If-Match`.

      ```json
      {"type":"urn:holdfast:problem:key-absent","title":"Key not found","status":404,"detail":"The key does not exist.","key":"app/limits"}
      ```

      | Status | Cause |
      |---|---|
      | 400 | The request is malformed, or a query parameter is unknown. |
      | 401 | The credentials are missing or invalid. |
      | 403 | A permission or an approval is missing, or the origin is not allowed. |
      | 404 | The key, draft or route does not exist. |
      | 406, 415 | The content type or encoding is not acceptable. |
      | 409 | A rollout is in the wrong state, or a draft has a conflict. |
      | 410 | The revision has been compacted. |
      | 412 | A condition failed, and nothing was written. |
      | 413, 414, 431 | The request or response exceeds a [limit](limits.md). |
      | 421 | The host name is not allowed. |
      | 422 | The write violates a schema, or the body cannot be mapped to keys. |
      | 429 | A quota or a memory limit is exceeded. |
      | 500, 501 | The member has failed, or does not implement the request. |
      | 503 | The member is starting, has no leader or is a learner. Try another. |
      | 504 | The request timed out. |
      | 507 | The store or the disk is full. |

      """;

  private static final List<String> METHODS = List.of("GET", "PUT", "POST", "PATCH", "DELETE");

  /** The status of a request that its client has cancelled, which therefore never sees it. */
  private static final int CANCELLED = 499;

  @Test
  void thePageIsCurrent() throws IOException {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    operations()
        .forEach(
            (route, operation) ->
                page.append(
                    "| `%s` | %s |%s |\n"
                        .formatted(route, operation.getString("summary"), parameters(operation))));
    new GeneratedPage("rest.md", "(?s).*(?=## Permissions\\n)")
        .check(page + ERRORS, Boolean.getBoolean("holdfast.docs.update"));
  }

  @Test
  void everyResourceMethodIsARoute() throws Exception {
    Set<String> served = new TreeSet<>();
    for (var source : SourceFilesTest.SOURCES) {
      if (GeneratedPage.read(source).contains("import " + Path.class.getName() + ";")) {
        String name =
            source.toString().replaceAll("[/\\\\]", ".").replaceAll(".*src.main.java.|.java$", "");
        Class<?> resource = Class.forName(name);
        for (Method method : resource.getMethods()) {
          for (Annotation annotation : method.getAnnotations()) {
            HttpMethod verb = annotation.annotationType().getAnnotation(HttpMethod.class);
            if (verb != null) {
              served.add(verb.value() + " " + path(resource) + path(method));
            }
          }
        }
      }
    }
    assertEquals(served, new TreeSet<>(operations().keySet()));
  }

  @Test
  void everyStatusOfTheStoreIsExplained() {
    for (EtcdError error : EtcdError.values()) {
      int status = Problem.of(error, false).status();
      assertTrue(
          status == CANCELLED || ERRORS.matches("(?s).*\n\\| [\\d, ]*" + status + ".*"),
          error + ": " + status);
    }
  }

  private static Map<String, JsonObject> operations() throws IOException {
    JsonObject paths;
    try (var file = DescriptionResource.class.getResourceAsStream("openapi.json")) {
      paths =
          new JsonObject(new String(file.readAllBytes(), StandardCharsets.UTF_8))
              .getJsonObject("paths");
    }
    Map<String, JsonObject> operations = new LinkedHashMap<>();
    for (String path : new TreeSet<>(paths.fieldNames())) {
      for (String method : METHODS) {
        JsonObject operation =
            paths.getJsonObject(path).getJsonObject(method.toLowerCase(Locale.ROOT));
        if (operation != null) {
          operations.put(method + " " + path.substring("/api/v1".length()), operation);
        }
      }
    }
    return operations;
  }

  private static String parameters(JsonObject operation) {
    return operation.getJsonArray("parameters", new JsonArray()).stream()
        .map(JsonObject.class::cast)
        .filter(parameter -> "query".equals(parameter.getString("in")))
        .map(parameter -> " `" + parameter.getString("name") + "`")
        .sorted()
        .collect(joining(","));
  }

  private static String path(AnnotatedElement element) {
    Path path = element.getAnnotation(Path.class);
    return path == null ? "" : path.value();
  }
}
