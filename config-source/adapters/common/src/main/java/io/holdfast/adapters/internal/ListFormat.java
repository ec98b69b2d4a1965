package io.holdfast.adapters.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.holdfast.driver.discovery.ServiceInstance;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The text format of a cached list of service names or instances. The first line is the format
 * version. Each further line holds the URL-encoded fields of one element.
 */
record ListFormat<T>(Function<T, List<String>> toFields, Function<List<String>, T> fromFields) {
  static final ListFormat<String> NAMES = new ListFormat<>(List::of, fields -> fields.get(0));
  static final ListFormat<ServiceInstance> INSTANCES =
      new ListFormat<>(ListFormat::fieldsOf, ListFormat::instanceOf);

  private static final String VERSION = "1\n";

  String write(List<T> list) {
    return list.stream().map(toFields).map(ListFormat::line).collect(joining("", VERSION, ""));
  }

  /** Reads what {@link #write} has returned, and throws an unchecked exception for other text. */
  List<T> read(String text) {
    if (!text.startsWith(VERSION)) {
      throw new IllegalArgumentException("unknown format version");
    }
    return text.lines().skip(1).map(ListFormat::fields).map(fromFields).toList();
  }

  private static String line(List<String> fields) {
    return fields.stream()
        .map(one -> URLEncoder.encode(one, UTF_8))
        .collect(joining(" ", "", "\n"));
  }

  private static List<String> fields(String line) {
    return Stream.of(line.split(" ", -1)).map(one -> URLDecoder.decode(one, UTF_8)).toList();
  }

  private static List<String> fieldsOf(ServiceInstance instance) {
    List<String> fields =
        new ArrayList<>(
            List.of(instance.id(), instance.address(), String.valueOf(instance.port())));
    instance.metadata().forEach((name, value) -> fields.addAll(List.of(name, value)));
    return fields;
  }

  private static ServiceInstance instanceOf(List<String> fields) {
    Map<String, String> metadata = new HashMap<>();
    for (int name = 3; name < fields.size(); name += 2) {
      metadata.put(fields.get(name), fields.get(name + 1));
    }
    return new ServiceInstance(
        fields.get(0), fields.get(1), Integer.parseInt(fields.get(2)), metadata);
  }
}
