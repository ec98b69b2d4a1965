package io.holdfast.driver.internal.channel;

import io.grpc.okhttp.OkHttpChannelBuilder;
import java.lang.reflect.Field;
import java.util.concurrent.Executor;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Removes the frame log from the driver's own connections. gRPC writes it at level FINE, with
 * passwords, tokens and values, and has no option to disable it.
 *
 * <p>A level or filter on gRPC's logger would also affect the application's channels, and logging
 * frameworks reset or ignore both. So each connection gets a disabled logger when the transport
 * hands its frame reader to the executor, which is before the first request.
 */
final class FrameLogging {
  private static final String TRANSPORT =
      OkHttpChannelBuilder.class.getPackageName() + ".OkHttpClientTransport";

  /** Keeps the logger of the fallback, and so its level, from being garbage collected. */
  private static Logger limited;

  private FrameLogging() {}

  /** Wraps the transport executor of a channel. */
  static Executor disabledOn(Executor transport) {
    return transportLogsFrames() ? disabledOn(transport, TRANSPORT) : transport;
  }

  static Executor disabledOn(Executor transport, String transportClass) {
    try {
      Class<?> reader =
          Class.forName(
              transportClass + "$ClientFrameHandler",
              false,
              OkHttpChannelBuilder.class.getClassLoader());
      Field inbound = field(reader, "logger");
      Field owner = field(reader, "this$0");
      Field writer = field(owner.getType(), "frameWriter");
      Field outbound = field(writer.getType(), "frameLogger");
      Field logger = field(inbound.getType(), "logger");
      return task -> {
        if (reader.isInstance(task)) {
          try {
            logger.set(inbound.get(task), new DisabledLogger());
            logger.set(outbound.get(writer.get(owner.get(task))), new DisabledLogger());
          } catch (IllegalAccessException | IllegalArgumentException refused) {
            limitLevel(transportClass, refused);
          }
        }
        transport.execute(task);
      };
    } catch (ReflectiveOperationException | RuntimeException inaccessible) {
      limitLevel(transportClass, inaccessible);
      return transport;
    }
  }

  /** False in the jars that bundle gRPC: see {@code src/build/PatchLibraries.java}. */
  private static boolean transportLogsFrames() {
    return true;
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** The fallback for a gRPC with other internals, or a JVM that denies the access. */
  private static synchronized void limitLevel(String name, Exception cause) {
    limited = Logger.getLogger(name);
    if (limited.getLevel() == null || limited.isLoggable(Level.FINE)) {
      limited.setLevel(Level.INFO);
      System.getLogger(FrameLogging.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot disable the gRPC frame log, which contains passwords and values ({0}); keep"
                  + " the logger {1} at INFO, or use the driver with the classifier \"all\"",
              cause,
              name);
    }
  }

  /** Not registered with a log manager, so no configuration reaches it. */
  private static final class DisabledLogger extends Logger {
    DisabledLogger() {
      super(null, null);
    }

    @Override
    public boolean isLoggable(Level level) {
      return false;
    }
  }
}
