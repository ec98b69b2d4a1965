package io.holdfast.config.internal.framework;

import java.util.List;
import java.util.regex.Pattern;

/** Finds out from the call stack whether SmallRye Config is assembling a list or a map. */
public final class SmallRyeCalls {
  private static final int FRAMES_MAX = 200;
  private static final Pattern OF_MAP =
      Pattern.compile("getMap(Indexed)?Values|lambda.convertMapValues.*|convertMap");
  private static final Pattern OF_LIST =
      Pattern.compile("get(Indexed)?(Optional)?Values|(lambda.)?convertValues.*|convertCollection");

  /** What the calling thread is looking up. */
  public enum Kind {
    MAP,
    LIST,
    SINGLE_VALUE
  }

  private SmallRyeCalls() {}

  /**
   * Returns which kind of SmallRye lookup the calling thread is in: that of a map, a list or a
   * single value.
   */
  public static Kind current() {
    List<StackWalker.StackFrame> frames =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(
                all ->
                    all.limit(FRAMES_MAX)
                        .filter(one -> one.getClassName().startsWith("io.smallrye.config."))
                        .toList());
    Kind kind = Kind.SINGLE_VALUE;
    String called = "";
    for (StackWalker.StackFrame frame : frames) {
      String method = frame.getMethodName();
      if (OF_MAP.matcher(method).matches()) {
        return Kind.MAP;
      } else if (OF_LIST.matcher(method).matches()
          || (called.equals("getConfigValue") && takesClass(frame))) {
        kind = Kind.LIST;
      }
      called = method;
    }
    return kind;
  }

  /**
   * Returns whether a stack frame is that of a method with the parameters {@code (String, Class)},
   * such as SmallRye's {@code getValue}. Used to recognize the lookup of an array: only for an
   * array type does {@code getValue} call {@code getConfigValue} directly.
   */
  private static boolean takesClass(StackWalker.StackFrame frame) {
    try {
      return frame.getDescriptor().startsWith("(Ljava/lang/String;Ljava/lang/Class;)");
    } catch (UnsupportedOperationException inNativeImage) {
      return false;
    }
  }
}
