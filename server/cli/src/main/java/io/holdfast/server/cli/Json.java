package io.holdfast.server.cli;

import static io.holdfast.driver.shared.internal.JsonText.object;

import io.holdfast.driver.DeleteResult;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.OperationResult;
import io.holdfast.driver.PutResult;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.shared.internal.JsonText;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Answers in the form of {@code etcdctl -w json}: keys and values in base64, zeros left out. */
final class Json {
  private Json() {}

  static Object header(long revision) {
    return object("revision", revision);
  }

  static Object keyValue(KeyValue found) {
    return object(
        "key", found.key(),
        "create_revision", unlessZero(found.createRevision()),
        "mod_revision", unlessZero(found.modRevision()),
        "version", unlessZero(found.version()),
        "value", found.value().length() == 0 ? null : found.value(),
        "lease", unlessZero(found.leaseId()));
  }

  static String events(long revision, List<WatchEvent> events) {
    return JsonText.of(
        object("Header", header(revision), "Events", events.stream().map(Json::event).toList()));
  }

  private static Object event(WatchEvent event) {
    return object(
        "type", event.type() == WatchEvent.Type.DELETE ? 1 : null,
        "kv", keyValue(event.keyValue()),
        "prev_kv", event.previous().map(Json::keyValue).orElse(null));
  }

  static String of(OperationResult result) {
    return JsonText.of(response(result).getValue());
  }

  /** The name of a response within a transaction, and its fields. */
  private static Map.Entry<String, Object> response(OperationResult result) {
    if (result instanceof PutResult put) {
      return Map.entry(
          "ResponsePut",
          object(
              "header", header(put.revision()),
              "prev_kv", put.previous().map(Json::keyValue).orElse(null)));
    }
    if (result instanceof DeleteResult deletion) {
      return Map.entry(
          "ResponseDeleteRange",
          object(
              "header", header(deletion.revision()),
              "deleted", unlessZero(deletion.deleted()),
              "prev_kvs", unlessEmpty(deletion.previous(), Json::keyValue)));
    }
    if (result instanceof RangeResult range) {
      return Map.entry(
          "ResponseRange",
          object(
              "header", header(range.revision()),
              "kvs", unlessEmpty(range.keyValues(), Json::keyValue),
              "more", range.more() ? true : null,
              "count", unlessZero(range.count())));
    }
    TxnResult txn = (TxnResult) result;
    return Map.entry(
        "ResponseTxn",
        object(
            "header", header(txn.revision()),
            "succeeded", txn.succeeded() ? true : null,
            "responses", unlessEmpty(txn.results(), Json::nested)));
  }

  private static Object nested(OperationResult result) {
    return object("Response", Map.ofEntries(response(result)));
  }

  private static Long unlessZero(long value) {
    return value == 0 ? null : value;
  }

  private static <T> List<Object> unlessEmpty(List<T> list, Function<T, Object> json) {
    return list.isEmpty() ? null : list.stream().map(json).toList();
  }
}
