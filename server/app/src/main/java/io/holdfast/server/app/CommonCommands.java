package io.holdfast.server.app;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Runs the most common client commands in one process, so that an AOT or CDS cache recorded from it
 * has the classes of all of them. The launcher and the image build run it against a temporary
 * member.
 */
public final class CommonCommands {
  private static final String PASSWORD = "only-for-the-trial";
  private static final List<String> LINES =
      List.of(
          "put trial/key value",
          // Keep the dial timeout shorter than the command timeout, as it is by default, so that
          // the training run loads the driver classes that real commands use.
          "get trial/key --dial-timeout 15s",
          "get --prefix trial/ -w json",
          "get trial/key --limit 1",
          "put trial/trial/pool/size 0",
          "plan DIR --prefix trial/",
          "config show trial --prefix trial/",
          "put config/trial/pool/size 0",
          "put config/trial/pool/name main",
          "config show trial",
          "import trial/trial DIR/trial.yaml --profile=",
          "export trial/ --no-secrets",
          "user list",
          "del trial/trial/pool/size",
          "member list",
          "endpoint status",
          "endpoint status -w table",
          "endpoint health",
          // The commands of a secured cluster sign in.
          "auth init --new-password-file DIR/password",
          "auth disable --user root --password-file DIR/password");

  private CommonCommands() {}

  /**
   * Runs common client commands against a temporary member, as the training run for an AOT or CDS
   * cache.
   *
   * @param arguments the member's address without TLS, its {@code HOST:PORT} with TLS, and the
   *     directory with {@code ca.pem}, {@code trial.pem} and {@code trial.key}
   */
  public static void main(String... arguments) throws Exception {
    // Loads what a command needs before it reaches Main.ask.
    Main.main("--version");
    int exitCode = runAll(arguments[0]);
    if (exitCode == 0) {
      exitCode =
          Main.ask(
              new String[] {
                "get",
                "trial/key",
                "--endpoints=https://" + arguments[1],
                "--cacert=" + Path.of(arguments[2], "ca.pem"),
                "--cert=" + Path.of(arguments[2], "trial.pem"),
                "--key=" + Path.of(arguments[2], "trial.key")
              });
    }
    if (exitCode != 0) {
      System.exit(exitCode);
    }
  }

  /** Runs the commands without TLS, and returns the exit code of the first that fails, or 0. */
  static int runAll(String endpoint) throws Exception {
    Path folder = Files.createTempDirectory("holdfast-trial");
    Path yaml = Files.writeString(folder.resolve("trial.yaml"), "pool:\n  size: 1\n");
    Path properties = Files.writeString(folder.resolve("trial-prod.properties"), "pool.size=2\n");
    Path password = Files.writeString(folder.resolve("password"), PASSWORD);
    int exitCode = 0;
    try {
      for (String line : LINES) {
        String[] words = (line + " --endpoints " + endpoint).split(" ", -1);
        Arrays.asList(words).replaceAll(word -> word.replace("DIR", folder.toString()));
        exitCode = exitCode == 0 ? Main.ask(words) : exitCode;
      }
    } finally {
      for (Path file : List.of(yaml, properties, password, folder)) {
        Files.delete(file);
      }
    }
    return exitCode;
  }
}
