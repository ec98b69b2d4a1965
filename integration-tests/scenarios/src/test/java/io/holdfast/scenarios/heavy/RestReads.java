package io.holdfast.scenarios.heavy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/** The REST API's reads, each with its largest page. */
final class RestReads {
  private static final int MAX_PAGES = 8;
  private static final int PARSED_KEYS = 9_000;

  private RestReads() {}

  static void history(Turn turn) throws IOException {
    pages(turn, "/api/v1/history/" + turn.oneOf(turn.data().large()) + "?limit=1000");
  }

  static void changes(Turn turn) throws IOException {
    String prefix = turn.oneOf(List.of(Dataset.LARGE, Dataset.TENANT, Dataset.LEASED));
    pages(turn, "/api/v1/changes?limit=100&prefix=" + prefix);
  }

  static void search(Turn turn) throws IOException {
    String text = turn.oneOf(List.of("timeout", "nowhere-to-be-found"));
    pages(turn, "/api/v1/search?limit=1000&text=" + text + "&prefix=" + anyPrefix(turn));
  }

  static void folders(Turn turn) throws IOException {
    pages(turn, "/api/v1/folders?values=true&prefix=" + anyPrefix(turn));
  }

  static void keyList(Turn turn) throws IOException {
    pages(turn, "/api/v1/keys?limit=1000&values=true&prefix=" + anyPrefix(turn));
  }

  /** Exports 1,000 or 10,000 small keys, or ten large values of text or zero bytes. */
  static void export(Turn turn) throws IOException {
    String large = Dataset.TENANT + turn.oneOf(List.of("000/1/", "000/2/", "000/4/", "000/5/"));
    String prefix = turn.oneOf(List.of(large, large, Dataset.SMALL + "07/", Dataset.SMALL + "1"));
    String format = turn.oneOf(List.of("json", "yaml", "properties"));
    try (InputStream body =
        turn.member().get("/api/v1/export?reveal=true&format=" + format + "&prefix=" + prefix)) {
      if (format.equals("json")) {
        JsonCheck.wellFormed(body);
      } else {
        body.transferTo(OutputStream.nullOutputStream());
      }
    }
  }

  /** Parses a file of about 1 MB. */
  static void parse(Turn turn) throws IOException {
    String format = turn.oneOf(List.of("yaml", "properties"));
    StringBuilder file = new StringBuilder();
    for (int i = 0; i < PARSED_KEYS; i++) {
      file.append("setting").append(i).append(": ").append("text".repeat(25)).append('\n');
    }
    String path = "/api/v1/parse?format=" + format + turn.oneOf(List.of("", "&prefix=imported/"));
    JsonCheck.wellFormed(turn.member().send("POST", path, Requests.bytes(file.toString())));
  }

  private static String anyPrefix(Turn turn) {
    String folder = Dataset.folderOfTen(turn.oneOf(turn.data().large()));
    return turn.oneOf(
        List.of("", Dataset.TENANT, Dataset.ENCRYPTED, Dataset.SMALL, folder, folder));
  }

  private static void pages(Turn turn, String first) throws IOException {
    Optional<String> path = Optional.of(first);
    for (int page = 0; page < MAX_PAGES && path.isPresent(); page++) {
      JsonCheck check = turn.json();
      check.rest(turn.member().get(path.get()));
      path =
          check
              .field("next")
              .or(() -> check.field("after").map(after -> first + "&after=" + after));
    }
  }
}
