package io.holdfast.adapters;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The same application in each framework. */
interface Shop extends AutoCloseable {
  /** What its singleton has been given. */
  class State {
    final List<String> events = new CopyOnWriteArrayList<>();
    final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    volatile String offered;
    volatile String mode;

    /** Refuses or delays some values. */
    final void enter(String next) {
      offered = next;
      if (next.contains("slow")) {
        gate.join();
      }
      if (next.contains("wild")) {
        throw new IllegalArgumentException("unknown mode");
      }
      mode = next;
    }
  }

  State state();

  int sizeOfSingleton();

  int sizeOfNewBean();

  /** Returns a property that no existing bean has in a field. */
  int limitFromProvider();

  /** Returns the list in each of the ways in which the framework offers it. */
  List<List<Integer>> ports();

  String lookUp(String name);

  boolean hasApplied(long revision);

  /** Returns the entries of the health check. */
  String health();

  @Override
  void close();

  /** Calls the copy of the core that a library bundles, which has other names after packaging. */
  static String healthOf(Object status) {
    Class<?> type =
        Stream.<Class<?>>iterate(status.getClass(), Objects::nonNull, Class::getSuperclass)
            .flatMap(one -> Stream.of(one.getInterfaces()))
            .filter(one -> one.getSimpleName().equals("ApplicationStatus"))
            .findFirst()
            .orElseThrow();
    try {
      return Class.forName(type.getPackageName() + ".HealthData")
          .getMethod("of", type)
          .invoke(null, status)
          .toString();
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError("the library has no health data", missing);
    }
  }
}
