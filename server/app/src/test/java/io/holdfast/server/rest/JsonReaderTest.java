package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.AuthUserGetRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which texts are a message; a real etcd agrees on each of them. */
@Tag("unit")
class JsonReaderTest {
  private static final RangeRequest RANGE = RangeRequest.getDefaultInstance();
  private static final TxnRequest TXN = TxnRequest.getDefaultInstance();

  @Test
  void valuesMayBeWrittenInSeveralWays() {
    for (String one : new String[] {"1", "\"1\"", "1.0", "\"1.0\"", "1e0", "100e-2"}) {
      assertEquals(
          RangeRequest.newBuilder().setLimit(1).build(),
          read("{\"limit\":" + one + "}", RANGE),
          one);
    }
    for (String order : new String[] {"\"DESCEND\"", "2", "2.0", "\"2\""}) {
      assertEquals(
          RangeRequest.newBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).build(),
          read("{\"sortOrder\":" + order + "}", RANGE),
          order);
    }
    for (String nothing :
        new String[] {
          "{}",
          "{\"limit\":null,\"key\":null,\"keys_only\":null,\"sort_order\":null}",
          "{\"sort_order\":\"UNHEARD\"}",
          "{\"unknown\":1,\"unknown\":{\"a\":[null]}}"
        }) {
      assertEquals(RANGE, read(nothing, RANGE), nothing);
    }
  }

  @Test
  void whatDoesNotFitIsNotMadeToFit() {
    for (String member :
        new String[] {
          "\"limit\":1,\"limit\":2",
          "\"sort_order\":1,\"sortOrder\":1",
          "\"limit\":[1]",
          "\"limit\":\"01\"",
          "\"limit\":\"+1\"",
          "\"limit\":true",
          "\"limit\":1.5",
          "\"limit\":9223372036854775808",
          "\"keys_only\":\"true\"",
          "\"keys_only\":1",
          "\"sort_order\":true",
          "\"sort_order\":1.5",
          "\"sort_order\":2147483648",
          "\"key\":true",
          "\"key\":[\"YQ==\"]",
          "\"key\":\"YQ=\"",
          "\"key\":\"YQ===\""
        }) {
      refused("{" + member + "}", RANGE);
    }
    refused("{\"success\":[{\"request_range\":{\"limit\":1,\"limit\":1}}]}", TXN);
    refused("{\"success\":{}}", TXN);
    refused("{\"success\":[[]]}", TXN);
    refused("{\"name\":\"\\ud800\"}", AuthUserGetRequest.getDefaultInstance());
  }

  @Test
  void aRefusalNamesTheFieldAndWhatBelongsThere() {
    tells("the field key is not base64", "{\"key\":\"a b\"}", RANGE);
    tells("the field key must be a base64 string", "{\"key\":1}", RANGE);
    tells("the field limit must be an integer", "{\"limit\":\"many\"}", RANGE);
    tells("the field limit must be an integer", "{\"limit\":1e99999999999}", RANGE);
    tells(
        "the field limit must be a number from -9223372036854775808 to 9223372036854775807",
        "{\"limit\":1e400}",
        RANGE);
    tells(
        "the field keys_only must be true or false, without quotes",
        "{\"keys_only\":\"true\"}",
        RANGE);
    tells(
        "the field sort_order must be one of NONE, ASCEND, DESCEND", "{\"sort_order\":[]}", RANGE);
    tells("the field limit is specified more than once", "{\"limit\":1,\"limit\":1}", RANGE);
    tells(
        "the field success[1].request_put.value is not base64",
        "{\"success\":[{\"request_range\":{}},"
            + "{\"request_put\":{\"key\":\"YQ==\",\"value\":\"%\"}}]}",
        TXN);
    tells(
        "the field success[0].request_put cannot be combined with request_range",
        "{\"success\":[{\"request_range\":{},\"request_put\":{}}]}",
        TXN);
  }

  @Test
  void malformedJsonIsToldWithItsPlace() {
    tells(
        "the request is not valid JSON at the field limit, line 2, column 10: check for a missing"
            + " or extra quote, comma or bracket, or a duplicate field name",
        "{\"key\":\"YQ==\",\n\"limit\":x}",
        RANGE);
    assertEquals(" at the field key, line 1, column 11", JsonReader.placeOfEnd("{\"key\":\"YQ"));
    assertEquals(
        " at the field success[0], line 1, column 14", JsonReader.placeOfEnd("{\"success\":[{"));
  }

  @Test
  void whatIsPassedOverIsTold() {
    List<String> names = new ArrayList<>();
    JsonReader.read(
        "{\"success\":[{\"requestRange\":"
            + "{\"sort_order\":\"UP\",\"colour\":{\"a\":1}}}],\"x\":null}",
        TXN,
        names::add);
    assertEquals(
        List.of("success[0].requestRange.sort_order", "success[0].requestRange.colour", "x"),
        names);
  }

  private static Message read(String json, Message prototype) {
    return JsonReader.read(json, prototype, name -> {});
  }

  private static void tells(String text, String json, Message prototype) {
    assertEquals(text, refused(json, prototype));
  }

  private static String refused(String json, Message prototype) {
    StatusRuntimeException refusal =
        assertThrows(StatusRuntimeException.class, () -> read(json, prototype), json);
    assertEquals(Status.Code.INVALID_ARGUMENT, refusal.getStatus().getCode());
    return refusal.getStatus().getDescription();
  }
}
