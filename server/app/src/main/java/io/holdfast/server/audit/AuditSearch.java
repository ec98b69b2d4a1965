package io.holdfast.server.audit;

import com.google.common.base.Strings;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.logfile.LogSnapshot.Part;
import io.holdfast.server.mvcc.KeyRange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Searches the files of the audit log. */
final class AuditSearch {
  private static final Pattern REVISION = Pattern.compile(",\"revision\":(\\d{1,18})");

  private static final String SIGN_IN = "Auth/Authenticate";

  /** The size limit of a page, which ends with the first record that exceeds it. */
  private static final long PAGE_BYTES_MAX = 2 << 20;

  /** The memory of one revision's author in the result and in the response. */
  private static final long AUTHOR_BYTES = 400;

  /**
   * Where the next page of a query begins. Without it, each page would parse all earlier ones.
   *
   * @param firstLine a digest that finds the file, also after its rotation and compression
   * @param offset the bytes of that file before the page's first line
   * @param line a digest of that line
   */
  record Bookmark(AuditQuery query, HashCode firstLine, long offset, HashCode line) {
    private boolean isIn(Part file) throws IOException {
      return firstLine.equals(digestAt(file, 0)) && line.equals(digestAt(file, offset));
    }
  }

  /** A page, and the bookmark of the next one. */
  record Result(AuditPage page, Optional<Bookmark> next) {}

  private final AuditQuery query;
  private final Predicate<String> mayMatch;
  private final List<AuditRecord> found = new ArrayList<>();
  private long left;
  private long foundBytes;
  private boolean more;
  private Optional<Bookmark> next = Optional.empty();

  private AuditSearch(AuditQuery query) {
    this.query = query;
    this.left = query.skip();
    Predicate<String> inPeriod = AuditLine.secondWithin(query.sinceMillis(), query.untilMillis());
    mayMatch = query.keys().map(AuditLine::mayTouch).map(inPeriod::and).orElse(inPeriod);
  }

  /**
   * Returns one page of the records that match a query.
   *
   * @param files the audit log's files, oldest first
   * @param known is used if it is of this query, and its file still exists
   */
  static Result find(List<Part> files, AuditQuery query, Optional<Bookmark> known)
      throws IOException {
    AuditSearch search = new AuditSearch(query);
    List<Part> marked = new ArrayList<>();
    if (known.isPresent() && known.get().query().equals(query)) {
      for (Part file : files) {
        if (known.get().isIn(file)) {
          marked.add(file);
        }
      }
    }
    int first = 0;
    if (marked.size() == 1) {
      search.left = 0;
      search.read(marked.get(0), known.orElseThrow().offset());
      first = files.indexOf(marked.get(0)) + 1;
    }
    for (Part file : files.subList(first, files.size())) {
      if (!search.more && !search.isOlder(file)) {
        search.read(file, 0);
      }
    }
    return new Result(new AuditPage(search.found, search.more), search.next);
  }

  private void read(Part file, long start) throws IOException {
    HashCode firstLine = digestAt(file, 0);
    try (InputStream in = file.content().open()) {
      in.skipNBytes(start);
      BufferedReader lines = bytesAsText(in);
      long offset = start;
      for (String line = lines.readLine(); line != null && !more; line = lines.readLine()) {
        List<String> records = AuditLine.split(line);
        for (String bytes : records) {
          if (!more && mayMatch.test(bytes)) {
            AuditLine.parse(
                    new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
                .ifPresent(this::look);
          }
        }
        if (more && records.size() == 1) {
          next =
              Optional.of(
                  new Bookmark(query.skipping(found.size()), firstLine, offset, digest(line)));
        }
        offset += line.length() + 1;
      }
    }
  }

  /** Reads one character for each byte, so that the length of a line gives the next offset. */
  private static BufferedReader bytesAsText(InputStream in) {
    return new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1));
  }

  /** Returns the digest of the line at an offset, which is empty beyond the end of the file. */
  private static HashCode digestAt(Part file, long offset) throws IOException {
    try (InputStream in = file.content().open()) {
      return digest(
          in.skip(offset) < offset ? "" : Strings.nullToEmpty(bytesAsText(in).readLine()));
    }
  }

  private static HashCode digest(String line) {
    return Hashing.sha256().hashUnencodedChars(line);
  }

  /** Whether a file was last written before the query's time range. */
  private boolean isOlder(Part file) {
    return file.modifiedMillis() < query.sinceMillis();
  }

  private void look(AuditRecord record) {
    if (!matches(record)) {
      return;
    }
    if (left > 0) {
      left--;
    } else if (found.size() == query.limit() || foundBytes >= PAGE_BYTES_MAX) {
      more = true;
    } else {
      WorkMeter.hold(record.sizeBytes());
      found.add(record);
      foundBytes += record.sizeBytes();
    }
  }

  private boolean matches(AuditRecord record) {
    return record.origin().timeMillis() >= query.sinceMillis()
        && record.origin().timeMillis() <= query.untilMillis()
        && (query.user().isEmpty() || isBy(record, query.user()))
        && (!query.refusedOnly() || !record.refusal().isEmpty())
        && (query.keys().isEmpty() || touches(record, query.keys().get()));
  }

  /** A sign-in has no caller yet. It names the user whose password it presents. */
  private static boolean isBy(AuditRecord record, String user) {
    return user.equals(record.user())
        || (record.origin().call().equals(SIGN_IN) && record.names().contains(user));
  }

  private static boolean touches(AuditRecord record, KeyRange keys) {
    return record.keys().stream().anyMatch(touched -> overlap(touched.range(), keys));
  }

  private static boolean overlap(KeyRange one, KeyRange other) {
    return beginsBeforeEndOf(one, other) && beginsBeforeEndOf(other, one);
  }

  private static boolean beginsBeforeEndOf(KeyRange one, KeyRange other) {
    return other.isOpenEnded() || Arrays.compareUnsigned(one.start(), other.end()) < 0;
  }

  /**
   * Returns the authors of a key's versions, by revision. Revisions increase from line to line, so
   * only the files that can contain them are read.
   *
   * @param files the audit log's files, oldest first
   */
  static Map<Long, Author> authors(
      List<Part> files, KeyRange key, long fromRevision, long toRevision) throws IOException {
    Map<Long, Author> users = new HashMap<>();
    Predicate<String> mayTouch = AuditLine.mayTouch(key);
    for (int i = 0; i < files.size(); i++) {
      boolean endsBefore = i + 1 < files.size() && firstRevision(files.get(i + 1)) <= fromRevision;
      if (!endsBefore && firstRevision(files.get(i)) <= toRevision) {
        lines(
            files.get(i),
            line ->
                Optional.of(line)
                    .filter(mayTouch)
                    .filter(text -> hasRevisionWithin(text, fromRevision, toRevision))
                    .flatMap(AuditLine::parse)
                    .filter(record -> touches(record, key))
                    .ifPresent(
                        record -> {
                          if (users.put(record.revision(), Author.of(record)) == null) {
                            WorkMeter.hold(AUTHOR_BYTES);
                          }
                        }));
      }
    }
    return users;
  }

  /**
   * Returns whether the revision of an audit log line is in a range. It uses a regular expression,
   * which is far cheaper than parsing the JSON. Text in a key or name cannot match, because its
   * quotes are escaped.
   */
  private static boolean hasRevisionWithin(String line, long fromRevision, long toRevision) {
    Matcher found = REVISION.matcher(line);
    long revision = found.find() ? Long.parseLong(found.group(1)) : 0;
    return revision > 0 && revision >= fromRevision && revision <= toRevision;
  }

  /** Returns the first revision in a file, or {@code Long.MAX_VALUE} if it has none. */
  private static long firstRevision(Part file) throws IOException {
    try (BufferedReader lines = reader(file)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        for (String text : AuditLine.split(line)) {
          long revision = AuditLine.parse(text).map(AuditRecord::revision).orElse(0L);
          if (revision > 0) {
            return revision;
          }
        }
      }
    }
    return Long.MAX_VALUE;
  }

  /** Passes the text of each record in a file, compressed or not, to the reader. */
  static void lines(Part file, Consumer<String> reader) throws IOException {
    try (BufferedReader lines = reader(file)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        AuditLine.split(line).forEach(reader);
      }
    }
  }

  private static BufferedReader reader(Part file) throws IOException {
    return new BufferedReader(new InputStreamReader(file.content().open(), StandardCharsets.UTF_8));
  }
}
