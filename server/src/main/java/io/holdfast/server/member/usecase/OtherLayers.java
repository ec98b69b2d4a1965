package io.holdfast.server.member.usecase;

import com.google.common.base.Ascii;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.ShortList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Running instances of an application that all read one list of named shared layers, which differs
 * from the list that the store records for the application.
 *
 * @param recorded the application with the list that the store has
 * @param read the list that the instances have
 */
public record OtherLayers(ApplicationKeys recorded, List<String> read, List<Instance> instances) {
  private static final int NAMED_MAX = 3;
  private static final int NAME_CHARS_MAX = 100;

  /** An instance's name and active profiles. */
  public record Instance(String name, List<String> profiles) {}

  /**
   * Returns a message with the cause and remedy if an instance reads different shared layers than
   * the store records for its application, and otherwise empty.
   */
  public static Optional<String> problem(ApplicationKeys recorded, List<String> read) {
    return read.equals(recorded.uses())
        ? Optional.empty()
        : Optional.of("it reads " + new OtherLayers(recorded, read, List.of()).difference());
  }

  /**
   * Returns a warning that these instances read different shared layers than the store records for
   * their application. It names some of the instances, and says how to fix that.
   */
  public String warning() {
    List<String> names =
        instances.stream().map(one -> Ascii.truncate(one.name(), NAME_CHARS_MAX, "...")).toList();
    return (names.size() == 1 ? "1 instance of " : names.size() + " instances of ")
        + recorded.application()
        + " ("
        + ShortList.of(names, NAMED_MAX)
        + (names.size() == 1 ? ") reads " : ") read ")
        + difference();
  }

  private String difference() {
    String list = String.join(",", recorded.uses());
    String cause =
        (read.isEmpty()
                ? "no shared layers"
                : "the shared layers "
                    + Ascii.truncate(String.join(",", read), NAME_CHARS_MAX, "..."))
            + ", but the application uses "
            + (list.isEmpty() ? "none" : list)
            + ", so plans and checks do not hold there; ";
    if (list.isEmpty()) {
      return cause
          + "remove "
          + ApplicationKeys.USES_SETTING
          + " and restart, or run holdfast application use";
    }
    return cause
        + "set "
        + ApplicationKeys.USES_SETTING
        + "="
        + list
        + (read.isEmpty() ? ", upgrade the library if it does not know that setting," : "")
        + " and restart";
  }

  /**
   * Counts the instances that will miss a change of a shared layer. The store records that their
   * application uses the layer, but they do not read it.
   *
   * @param reach names the changed layers
   */
  public long countMissing(Reach reach) {
    return instances.stream()
        .filter(
            one -> {
              List<String> missing = new ArrayList<>(recorded.layers(one.profiles()));
              missing.removeAll(recorded.using(read).layers(one.profiles()));
              return reach.includes(missing);
            })
        .count();
  }
}
