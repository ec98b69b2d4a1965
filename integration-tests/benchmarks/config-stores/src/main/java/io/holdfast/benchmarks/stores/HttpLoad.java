package io.holdfast.benchmarks.stores;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Loads a URL with wrk. Reading each body would slow wrk down, so a window checks the content once,
 * each status, and the total size of the responses.
 *
 * @param content the texts that a correct response contains
 */
record HttpLoad(URI url, List<String> content, Path directory) {
  /** Central Dogma requires this token even without authentication. The others ignore it. */
  private static final String AUTHORIZATION = "Bearer anonymous";

  private static final String SUMMARY =
      """
      done = function(summary)
        local errors = summary.errors
        io.write(string.format("\\n%d %d %d %d", summary.requests, summary.duration, summary.bytes,
          errors.connect + errors.read + errors.write + errors.status + errors.timeout))
      end
      """;

  /** Whether the server has started. The application may still be missing. */
  boolean isServed() {
    try {
      return open().getResponseCode() < HttpURLConnection.HTTP_INTERNAL_ERROR;
    } catch (IOException notListening) {
      return false;
    }
  }

  boolean isCorrect() {
    try {
      checkedBody();
      return true;
    } catch (IOException wrong) {
      return false;
    }
  }

  Window run(int connections, int seconds) throws IOException {
    int bodyBytes = checkedBody().length();
    Path script = Files.writeString(directory.resolve("summary.lua"), SUMMARY);
    Process wrk =
        new ProcessBuilder(
                "wrk",
                "--threads=1",
                "--connections=" + connections,
                "--duration=" + seconds,
                "--timeout=60",
                "--header=Authorization: " + AUTHORIZATION,
                "--script=" + script,
                url.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(wrk.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String[] summary = output.substring(output.lastIndexOf('\n') + 1).split(" ", -1);
    if (summary.length != 4
        || !summary[3].equals("0")
        || Long.parseLong(summary[2]) < Long.parseLong(summary[0]) * bodyBytes) {
      throw new IOException("failed or short responses from " + url + ":\n" + output);
    }
    return new Window(Long.parseLong(summary[0]), Long.parseLong(summary[1]), List.of());
  }

  private String checkedBody() throws IOException {
    HttpURLConnection connection = open();
    try (InputStream stream = connection.getInputStream()) {
      String body = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
      if (connection.getResponseCode() != HttpURLConnection.HTTP_OK
          || !content.stream().allMatch(body::contains)) {
        throw new IOException("wrong response from " + url + ": " + body);
      }
      return body;
    }
  }

  private HttpURLConnection open() throws IOException {
    HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout(60_000);
    connection.setRequestProperty("Accept", "*/*");
    connection.setRequestProperty("Authorization", AUTHORIZATION);
    return connection;
  }
}
