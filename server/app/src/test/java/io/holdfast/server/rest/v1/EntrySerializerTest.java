package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.holdfast.server.rest.http.JsonBodies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class EntrySerializerTest {
  private static final ByteString TEXT = ByteString.copyFromUtf8("a \"b\"\n\u00e9");
  private static final ByteString LARGE = ByteString.copyFromUtf8("\"large\"".repeat(50));
  private static final ByteString BINARY = ByteString.copyFrom(new byte[] {-1});

  /** A page whose entries Jackson writes by reflection. */
  record Reflected(long revision, List<Entry> keys) {}

  @Test
  void everyCombinationOfFieldsIsWrittenAsJacksonWritesIt() throws ReflectiveOperationException {
    Entry.Value masked =
        new Entry.Value(Entry.Value.of(TEXT).value(), null, new Masks.Mask(true, null));
    List<List<Optional<Object>>> fields =
        List.of(
            absentOr(Entry.Key.of(TEXT), Entry.Key.of(LARGE), Entry.Key.of(BINARY)),
            absentOr(1L),
            absentOr(2L),
            absentOr(3L),
            absentOr("lease"),
            absentOr(Entry.Value.of(TEXT), Entry.Value.of(LARGE), Entry.Value.of(BINARY), masked),
            absentOr("text/plain"),
            absentOr(true),
            absentOr(new Authors.Author("by", "at")));
    List<Entry> entries = new ArrayList<>();
    for (List<Optional<Object>> combination : Lists.cartesianProduct(fields)) {
      Object[] arguments = combination.stream().map(field -> field.orElse(null)).toArray();
      entries.add((Entry) Entry.class.getConstructors()[0].newInstance(arguments));
    }

    for (List<Entry> page : Lists.partition(entries, 4)) {
      assertEquals(
          json(new Reflected(1, page)), json(new ListResource.Page(null, 1, page, null, null)));
    }
  }

  private static List<Optional<Object>> absentOr(Object... values) {
    return Stream.concat(Stream.of(Optional.empty()), Stream.of(values).map(Optional::of)).toList();
  }

  private static String json(Object body) {
    return JsonBodies.text(body).toUtf8().toStringUtf8();
  }
}
