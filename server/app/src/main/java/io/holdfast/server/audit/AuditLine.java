package io.holdfast.server.audit;

import io.holdfast.server.audit.AuditRecord.Deed;
import io.holdfast.server.audit.AuditRecord.Touched;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.mvcc.KeyRange;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Encodes an audit record as one line of JSON. Keys and names are escaped, so they cannot break the
 * line.
 */
final class AuditLine {
  private static final String CLUSTER = "the cluster itself";

  /** How each record begins. Quotes in keys and names are escaped, so it occurs nowhere else. */
  private static final String BEGINNING = "{\"time\":\"";

  private static final int CHARS_UP_TO_SECOND = BEGINNING.length() + "2000-01-01T00:00:00".length();

  /** Later times have more digits, and so do not sort as text. */
  private static final long MILLIS_MAX = Instant.parse("9999-12-31T23:59:59Z").toEpochMilli();

  private AuditLine() {}

  /**
   * Returns a test for the lines whose second is within a period. It compares text, which is far
   * cheaper than parsing the line.
   */
  static Predicate<String> secondWithin(long sinceMillis, long untilMillis) {
    String first = upToSecond(sinceMillis);
    String last = upToSecond(untilMillis);
    return line ->
        line.compareTo(first) >= 0 && (line.compareTo(last) < 0 || line.startsWith(last));
  }

  /**
   * Returns a test that all lines pass whose records touch a range, and few others. It looks for
   * the text that the range's keys begin with, which is far cheaper than parsing the line.
   */
  static Predicate<String> mayTouch(KeyRange keys) {
    StringBuilder beginning = new StringBuilder("\"");
    byte[] start = keys.start();
    int shared = keys.isSingle() ? start.length : sharedLength(keys);
    for (int at = 0; at < shared && isWrittenAsItIs(start[at]); at++) {
      beginning.append((char) start[at]);
    }
    String text = beginning.toString();
    return line ->
        line.contains(text) || line.contains("{\"from\":") || line.contains("{\"base64\":");
  }

  /** Returns how many bytes of its start all keys of a range have, at least. */
  private static int sharedLength(KeyRange keys) {
    byte[] start = keys.start();
    if (keys.isOpenEnded()) {
      return 0;
    }
    int differing = Arrays.mismatch(start, keys.end());
    if (differing < 0 || differing == start.length) {
      return start.length;
    }
    boolean ofPrefix =
        keys.end().length == differing + 1 && keys.end()[differing] == start[differing] + 1;
    return ofPrefix ? differing + 1 : differing;
  }

  private static boolean isWrittenAsItIs(byte character) {
    return character >= ' ' && character <= '~' && character != '"' && character != '\\';
  }

  private static String upToSecond(long millis) {
    Instant time = Instant.ofEpochMilli(Math.min(Math.max(millis, 0), MILLIS_MAX));
    return (BEGINNING + time).substring(0, CHARS_UP_TO_SECOND);
  }

  static String of(AuditRecord record) {
    JsonObject line = new JsonObject();
    line.put("time", Instant.ofEpochMilli(record.origin().timeMillis()).toString());
    if (record.byCluster()) {
      line.put("by", CLUSTER);
    } else if (!record.user().isEmpty()) {
      line.put("user", record.user());
    }
    if (!record.origin().address().isEmpty()) {
      line.put("address", record.origin().address());
    }
    line.put("call", record.origin().call());
    addKeys(line, "put", record, Deed.PUT);
    addKeys(line, "deleted", record, Deed.DELETE);
    addKeys(line, "asked", record, Deed.NOTHING);
    if (!record.names().isEmpty()) {
      line.put("names", new JsonArray(record.names()));
    }
    if (record.index() > 0) {
      line.put("index", record.index());
    }
    if (record.revision() > 0) {
      line.put("revision", record.revision());
    }
    if (!record.refusal().isEmpty()) {
      line.put("refused", record.refusal());
    }
    return line.encode();
  }

  /**
   * Returns the record that notes in the audit log how many records were dropped since the previous
   * line.
   */
  static AuditRecord lost(long records, long timeMillis) {
    return AuditRecord.mark(AuditRecord.LOST, List.of(records + " records"), 0, 0, timeMillis);
  }

  /**
   * Splits a line into its records. There can be several, because after a crash earlier releases
   * appended to a partly written line.
   */
  static List<String> split(String line) {
    List<String> records = new ArrayList<>(1);
    int start = 0;
    for (int next = line.indexOf(BEGINNING, 1);
        next > 0;
        next = line.indexOf(BEGINNING, next + 1)) {
      records.add(line.substring(start, next));
      start = next;
    }
    records.add(line.substring(start));
    return records;
  }

  private static void addKeys(JsonObject line, String name, AuditRecord record, Deed deed) {
    JsonArray keys = new JsonArray();
    for (Touched touched : record.keys()) {
      if (touched.deed() == deed) {
        keys.add(touched.range().isSingle() ? key(touched.range().start()) : range(touched));
      }
    }
    if (!keys.isEmpty()) {
      line.put(name, keys);
    }
  }

  private static JsonObject range(Touched touched) {
    KeyRange range = touched.range();
    JsonObject keys = new JsonObject().put("from", key(range.start()));
    if (!range.isOpenEnded()) {
      keys.put("to", key(range.end()));
    }
    return keys.put("count", touched.count());
  }

  /** Returns a key as a string, or as an object with base64 if it is not valid UTF-8. */
  private static Object key(byte[] key) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(key)).toString();
    } catch (CharacterCodingException binary) {
      return new JsonObject().put("base64", Base64.getEncoder().encodeToString(key));
    }
  }

  /** Parses a line. Returns empty for one that a crash has truncated. */
  static Optional<AuditRecord> parse(String text) {
    try {
      JsonObject line = new JsonObject(text);
      List<Touched> keys = new ArrayList<>();
      readKeys(line, "put", Deed.PUT, keys);
      readKeys(line, "deleted", Deed.DELETE, keys);
      readKeys(line, "asked", Deed.NOTHING, keys);
      List<String> names = new ArrayList<>();
      line.getJsonArray("names", new JsonArray()).forEach(name -> names.add((String) name));
      return Optional.of(
          new AuditRecord(
              new Origin(
                  line.getString("address", ""),
                  line.getString("call"),
                  Instant.parse(line.getString("time")).toEpochMilli()),
              line.getString("user", ""),
              line.containsKey("by"),
              keys,
              names,
              line.getLong("index", 0L),
              line.getLong("revision", 0L),
              line.getString("refused", "")));
    } catch (DecodeException | DateTimeException | NullPointerException cutShort) {
      return Optional.empty();
    }
  }

  private static void readKeys(JsonObject line, String name, Deed deed, List<Touched> keys) {
    for (Object one : line.getJsonArray(name, new JsonArray())) {
      if (one instanceof JsonObject range && range.containsKey("from")) {
        byte[] start = bytes(range.getValue("from"));
        keys.add(
            new Touched(
                range.containsKey("to")
                    ? KeyRange.of(start, bytes(range.getValue("to")))
                    : KeyRange.fromKey(start),
                deed,
                range.getLong("count")));
      } else {
        keys.add(new Touched(KeyRange.single(bytes(one)), deed, 1));
      }
    }
  }

  private static byte[] bytes(Object key) {
    return key instanceof JsonObject binary
        ? Base64.getDecoder().decode(binary.getString("base64"))
        : ((String) key).getBytes(StandardCharsets.UTF_8);
  }
}
