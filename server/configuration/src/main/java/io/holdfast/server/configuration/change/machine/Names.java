package io.holdfast.server.configuration.change.machine;

import java.util.List;

/** A count of instances or properties, with the first few names in alphabetical order. */
public record Names(int count, List<String> first) {
  public static final Names NONE = new Names(0, List.of());

  private static final int FEW = 3;

  static Names of(List<String> all) {
    return of(all, FEW);
  }

  public static Names of(List<String> all, int namesMax) {
    return new Names(all.size(), all.stream().sorted().limit(namesMax).toList());
  }

  static Names ofInstances(List<Instance> all) {
    return of(all.stream().map(Instance::name).toList());
  }

  Names onlyCounted() {
    return new Names(count, List.of());
  }

  /** Lists the names for a message, such as {@code a, b, c and 2 more}. */
  public String listed() {
    int more = count - first.size();
    return String.join(", ", first) + (more > 0 ? " and " + more + " more" : "");
  }
}
