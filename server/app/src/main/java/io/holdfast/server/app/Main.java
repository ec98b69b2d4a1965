package io.holdfast.server.app;

import io.holdfast.server.app.flag.FlagType;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.cli.AdministrationCommands;
import io.holdfast.server.cli.PlainArguments;
import io.holdfast.server.cli.PlainArguments.Option;
import io.holdfast.server.cli.PlainCommand;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.Preloading;
import io.holdfast.server.platform.WindowsArguments;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The one entry of the program. The command line is parsed before anything else is started; only
 * {@code server} boots the framework, so the client commands answer quickly.
 */
@QuarkusMain
public final class Main {
  private static final Set<String> ASKS_FOR_VERSION =
      Set.of("--version", "-V", FamiliarForms.VERSION);

  /** A field keeps the logger, and so its level, from being garbage collected. */
  private static Logger transportLog;

  private Main() {}

  public static void main(String... given) throws Exception {
    if (Arrays.asList(given).contains("server")) {
      EagerCompilation.begin();
    }
    String[] arguments = WindowsArguments.resolve(given);
    Optional<Map<String, String>> flags = plainServerFlags(arguments);
    int exitCode = flags.isPresent() ? serve(flags.get()) : ask(arguments);
    if (exitCode != 0) {
      System.exit(exitCode);
    }
  }

  /** The last value of each flag; empty unless the arguments are plain ones of {@code server}. */
  static Optional<Map<String, String>> plainServerFlags(String... arguments) {
    if (arguments.length == 0 || !arguments[0].equals("server")) {
      return Optional.empty();
    }
    return PlainArguments.of(Main::serverOption, arguments)
        .filter(given -> given.words().size() == 1)
        .map(PlainArguments::values);
  }

  /** A flag has one dash or two, as in etcd. */
  private static Optional<Option> serverOption(String spelling) {
    return Flags.find(spelling.replaceFirst("^--?", ""))
        .map(flag -> new Option(flag.name(), flag.type() instanceof FlagType.Bool));
  }

  static int ask(String... arguments) throws Exception {
    if (arguments.length == 1 && ASKS_FOR_VERSION.contains(arguments[0])) {
      // The library would first set up every command.
      Output.print(String.join("\n", new Versions.Provider().getVersion()) + "\n");
      return 0;
    }
    // Until the framework has booted, which it does for a member only, its log takes every level:
    // each frame of each call would be formatted, and kept for nobody.
    Logger.getLogger("").setLevel(Level.INFO);
    // Frames contain passwords and values, so this logger must not inherit a finer level.
    transportLog = Logger.getLogger("io.grpc.netty");
    transportLog.setLevel(Level.INFO);
    Optional<Callable<Integer>> plain = PlainCommand.of(AdministrationCommands::plain, arguments);
    if (plain.isEmpty()) {
      return CommandLineRunner.run(arguments);
    }
    Preloading.start();
    try {
      return plain.get().call();
    } catch (Exception failure) {
      return FailureLine.explain(errors(), failure);
    }
  }

  private static int serve(Map<String, String> flags) {
    try {
      return ServerProcess.run(FlagValues.of(flags, System.getenv()));
    } catch (RuntimeException failure) {
      return FailureLine.explain(errors(), failure);
    }
  }

  private static PrintWriter errors() {
    return new PrintWriter(System.err, true, StandardCharsets.UTF_8);
  }
}
