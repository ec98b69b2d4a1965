package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/** Sends JSON with apostrophes for quotes. A path without a leading slash is under /api/v1. */
record JsonCaller(Probe http, List<String> headers) {
  JsonCaller(Probe http) {
    this(http, List.of());
  }

  static String json(String text) {
    return text.replace('\'', '"');
  }

  /** With all fields that Alertmanager sends. */
  static String notification(String... alerts) {
    return "{'receiver':'holdfast','status':'firing','alerts':["
        + String.join(",", alerts)
        + "],'groupLabels':{},'commonLabels':{},'commonAnnotations':{},"
        + "'externalURL':'http://alertmanager:9093','version':'4','groupKey':'{}:{}',"
        + "'truncatedAlerts':0}";
  }

  static String alert(String status, String application, String summary) {
    return ("{'status':'%s','labels':{'alertname':'HighErrorRate','application':'%s'},"
            + "'annotations':{'summary':'%s'},'startsAt':'2026-01-01T00:00:00Z',"
            + "'endsAt':'0001-01-01T00:00:00Z','generatorURL':'','fingerprint':'5ef77f1f8a3ecfa4'}")
        .formatted(status, application, summary);
  }

  JsonCaller with(String header, String value) {
    List<String> all = new ArrayList<>(headers);
    all.addAll(List.of(header, value));
    return new JsonCaller(http, all);
  }

  JsonObject expect(int status, String method, String path, String body) throws Exception {
    HttpResponse<byte[]> response =
        http.send(
            method,
            path.startsWith("/") ? path : "/api/v1/" + path,
            json(body),
            headers.toArray(String[]::new));
    String text = Probe.text(response);
    assertEquals(status, response.statusCode(), method + " " + path + ": " + text);
    return text.isEmpty() ? new JsonObject() : new JsonObject(text);
  }

  JsonObject get(String path) throws Exception {
    return expect(200, "GET", path, "");
  }

  JsonObject post(String path, String body) throws Exception {
    return expect(200, "POST", path, body);
  }

  /** Returns the problem's detail. */
  String refused(int status, String type, String method, String path, String body)
      throws Exception {
    JsonObject problem = expect(status, method, path, body);
    assertEquals("urn:holdfast:problem:" + type, problem.getString("type"), problem::encode);
    return problem.getString("detail");
  }

  /** Creates a draft that sets the application's {@code key} to the draft's name. */
  JsonObject draft(String name, String application) throws Exception {
    return post(
        "rollouts",
        "{'name':'%s','target':'config/%s/','changes':[{'key':'config/%s/key','value':'%s'}]}"
            .formatted(name, application, application, name));
  }

  /** Writes the report of an instance that can take part, and never reacts. */
  void report(String application) throws Exception {
    String report =
        "{'format':1,'instance':'%s-1','id':'a1','revision':1,'since':'2026-01-01T00:00:00Z','prefixes':['config/%s/'],'labels':{'zone':'a'}}"
            .formatted(application, application);
    expect(201, "PUT", "keys/holdfast/instances/" + application + "/1", report);
  }

  /** Starts a rollout that waits for its instance for as long as a test runs. */
  void run(String name, String application) throws Exception {
    report(application);
    draft(name, application);
    post("rollouts/" + name + "/start", "{'stages':'1','reportTimeoutSeconds':600}");
  }
}
