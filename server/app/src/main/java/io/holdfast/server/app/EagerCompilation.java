package io.holdfast.server.app;

import com.google.common.reflect.Reflection;
import com.sun.management.HotSpotDiagnosticMXBean;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.codec.log.LogAnnotation;
import io.holdfast.server.undo.Undo;
import io.holdfast.server.undo.UndoEntry;
import java.io.File;
import java.lang.System.Logger.Level;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the C1 compiler's queue short while Java 25 compiles the methods recorded in the AOT
 * training run (ADR 58). A long queue is slow, because the JVM scans all of it for each method that
 * it compiles. With thousands of methods, the scans cost several times as much as the compilation.
 * This class therefore adds a compiler directive that makes a thread wait until the method that it
 * has queued is compiled.
 */
final class EagerCompilation {

  /**
   * The name of the file with the HotSpot compiler directive that makes threads wait for the JIT
   * compiler. The launcher script writes it next to the AOT cache.
   */
  private static final String DIRECTIVES = "compiler-directives.json";

  /**
   * How long after startup threads keep waiting for the JIT compiler. Compiling the remaining
   * methods takes up to 3 s of CPU time.
   */
  private static final long SECONDS_AFTER_START = 10;

  private static final String INTERNAL = "com.sun.management.internal.";

  /**
   * Whether the compiler directive that makes threads wait for the JIT compiler was added. It is
   * static because the directive applies to the whole JVM.
   */
  private static volatile boolean paced;

  private EagerCompilation() {}

  /**
   * Adds the compiler directive that makes threads wait for the JIT compiler, if this JVM runs with
   * {@code AOTCompileEagerly}. Call it first in the process: until then the compile queue grows,
   * and every later compilation scans it.
   */
  static void begin() {
    if (Runtime.version().feature() != 25) {
      return;
    }
    String cache = eagerlyCompiledCache();
    File file = new File(new File(cache).getParentFile(), DIRECTIVES);
    paced =
        !cache.isEmpty()
            && file.exists()
            && run("Compiler.directives_add \"".concat(file.getPath()).concat("\""));
  }

  /**
   * Schedules the removal of the compiler directive after startup, so that requests do not wait for
   * the JIT compiler.
   */
  static void started() {
    if (paced) {
      initializeWriteClasses();
      CompletableFuture.delayedExecutor(SECONDS_AFTER_START, TimeUnit.SECONDS, Runnable::run)
          .execute(() -> run("Compiler.directives_remove"));
    }
  }

  /**
   * Initializes the classes that writes use. The JVM compiles a method from the AOT training run
   * only once all classes that it refers to are initialized. The write path refers to every command
   * type, so it would stay interpreted until each type had been used.
   */
  private static void initializeWriteClasses() {
    for (Class<?> type :
        List.of(
            Command.class,
            CommandResult.class,
            Operation.class,
            LogAnnotation.class,
            Undo.class,
            UndoEntry.class)) {
      Reflection.initialize(type.getNestMembers());
    }
  }

  /**
   * Returns the path of this JVM's AOT cache if the JVM runs with {@code -XX:+AOTCompileEagerly},
   * and otherwise an empty string. It reads the options by reflection, because ManagementFactory
   * would first look up all platform beans.
   */
  private static String eagerlyCompiledCache() {
    try {
      // Initializing this class loads the native library that HotSpotDiagnostic needs.
      Class.forName(INTERNAL + "PlatformMBeanProviderImpl");
      HotSpotDiagnosticMXBean options =
          Class.forName(INTERNAL + "HotSpotDiagnostic")
              .asSubclass(HotSpotDiagnosticMXBean.class)
              .getConstructor()
              .newInstance();
      boolean eager = options.getVMOption("AOTCompileEagerly").getValue().equals("true");
      return eager ? options.getVMOption("AOTCache").getValue() : "";
    } catch (ReflectiveOperationException | IllegalArgumentException withoutLauncherOptions) {
      return "";
    }
  }

  /**
   * Runs a JVM diagnostic command by reflection, as the public API would start the whole MBean
   * server.
   */
  private static boolean run(String command) {
    try {
      Class<?> commands = Class.forName(INTERNAL + "DiagnosticCommandImpl");
      Method instance = commands.getDeclaredMethod("getDiagnosticCommandMBean");
      Method execute = commands.getDeclaredMethod("executeDiagnosticCommand", String.class);
      instance.setAccessible(true);
      execute.setAccessible(true);
      execute.invoke(instance.invoke(null), command);
      return true;
    } catch (ReflectiveOperationException | InaccessibleObjectException refused) {
      System.getLogger(EagerCompilation.class.getName())
          .log(
              Level.WARNING, "the JVM refused " + command + "; startup takes more CPU: " + refused);
      return false;
    }
  }
}
