package io.holdfast.scenarios.markers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.scenarios.markers.Apis.Transport;
import io.holdfast.scenarios.markers.Markers.Marker;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends the requests of {@code requests.txt} for one application to one member. */
final class Script {
  static final List<String> USERS = List.of("root", "ann", "bob", "eve");

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$[SM]");

  private final Apis apis;
  private final Markers markers;
  private final String endpoint;
  private final Transport transport;
  private final String application;
  private final Map<String, String> tokens = new HashMap<>();
  private final Map<String, String> variables = new HashMap<>();

  /** A response, with the markers in it that its request did not have. */
  record Response(String request, String text, Set<Marker> revealed) {}

  /** Signing in goes through the log, so the member is up to date afterwards. */
  Script(Apis apis, Markers markers, String endpoint, Transport transport, String application)
      throws Exception {
    this.apis = apis;
    this.markers = markers;
    this.endpoint = endpoint;
    this.transport = transport;
    this.application = application;
    variables.put("APP", application);
    variables.put("VIA", transport.name().toLowerCase(Locale.ROOT));
    for (String user : USERS) {
      String request =
          "Auth/Authenticate name:'%s' password:'%s'".formatted(user, Markers.passwordOf(user));
      String response = apis.send(endpoint, transport, request, Map.of());
      tokens.put(user, matching("\"token\":\"([^\"]+)", request, response).group(1));
      markers.addToken(tokens.get(user));
    }
  }

  /** The lines of a section. */
  static List<String> section(String name) throws IOException {
    try (InputStream in = Script.class.getResourceAsStream("requests.txt")) {
      List<String> lines =
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .dropWhile(line -> !line.equals("[" + name + "]"))
              .skip(1)
              .takeWhile(line -> !line.startsWith("["))
              .filter(line -> !line.isBlank() && !line.startsWith("#"))
              .toList();
      assertTrue(!lines.isEmpty(), "no section " + name);
      return lines;
    }
  }

  Script with(String variable, String value) {
    variables.put(variable, value);
    return this;
  }

  /** Runs the steps of a section. The other team tries each first; returns its responses. */
  List<Response> write(String section) throws Exception {
    List<Response> ofOtherTeam = new ArrayList<>();
    for (String step : section(section)) {
      String[] columns = step.split(" \\| ", 3);
      String caller = columns[0].strip();
      String expected = columns[1].strip();
      ofOtherTeam.add(send("eve", columns[2]));
      Response response = send(caller, columns[2]);
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      while (caller.endsWith("+waiting")
          && !Pattern.compile(expected).matcher(response.text()).find()
          && System.nanoTime() - deadline < 0) {
        LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        response = send(caller, columns[2]);
      }
      Matcher found =
          matching(expected.equals("ok") ? "^ok" : expected, response.request(), response.text());
      for (int group = 1; group <= found.groupCount(); group++) {
        variables.put("<" + group + ">", found.group(group));
      }
    }
    return ofOtherTeam;
  }

  /** Sends every reading request. */
  List<Response> read(String user) throws Exception {
    List<Response> responses = new ArrayList<>();
    for (String request : section("reads")) {
      responses.add(send(user, request));
      if (request.startsWith("GET ") && !request.startsWith("GET /watch")) {
        responses.add(send(user, "HEAD" + request.substring("GET".length())));
      }
    }
    return responses;
  }

  private static Matcher matching(String expected, String request, String response) {
    Matcher matcher = Pattern.compile(expected).matcher(response);
    assertTrue(matcher.find(), () -> request + "\nexpected " + expected + " in: " + response);
    return matcher;
  }

  private Response send(String caller, String template) throws Exception {
    List<String> parts = List.of(caller.split("\\+", -1));
    String user = parts.get(0);
    String way = user + " by " + transport + ": " + template;
    String request =
        PLACEHOLDER
            .matcher(template)
            .replaceAll(
                found -> {
                  boolean stored = found.group().equals("$S") && !user.equals("eve");
                  return markers.next(application, way, stored).text();
                });
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      request = request.replace(variable.getKey(), variable.getValue());
    }
    Marker message = markers.next(application, "message of " + way, parts.contains("recorded"));
    Map<String, String> headers = new HashMap<>();
    headers.put("authorization", tokens.get(user));
    headers.put("holdfast-message", message.text());
    parts.stream()
        .filter(List.of("override-schema", "emergency")::contains)
        .forEach(part -> headers.put("holdfast-" + part, "true"));
    String response = apis.send(endpoint, transport, request, headers);
    Set<Marker> revealed = markers.in(response.getBytes(UTF_8));
    revealed.removeAll(markers.in(request.getBytes(UTF_8)));
    revealed.remove(message);
    return new Response(request, response, revealed);
  }
}
