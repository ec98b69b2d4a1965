import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;

/**
 * Builds a checkout whose sources have changed. {@code holdfast.cmd} runs this source file with the
 * checkout and the command as arguments, because cmd.exe cannot compare modification times.
 */
final class BuildIfStale {
  private BuildIfStale() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path root = Path.of(arguments[0]).normalize();
    boolean demo = arguments[1].equals("demo");
    String modules =
        "driver/api,config-source/formats,driver/core,server/common,server/raft,server/store,server/support,server/cli,server/member,server/configuration,server/app"
            + (demo ? ",config-source/core,config-source/microprofile,integration-tests/demo" : "");
    Path target = Files.createDirectories(root.resolve("server/app/target"));
    Path stamp = target.resolve(demo ? "demo.stamp" : "holdfast.stamp");
    try (FileChannel lock =
        FileChannel.open(
            target.resolve("holdfast.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      // Of two commands at once, the second waits and then finds everything built.
      lock.lock();
      long built = stamp.toFile().lastModified();
      if (Files.exists(target.resolve("quarkus-app/quarkus-run.jar"))
          && !isNewer(root.resolve("pom.xml").toFile(), built)
          && Arrays.stream(modules.split(",", -1))
              .map(root::resolve)
              .noneMatch(
                  module ->
                      isNewer(module.resolve("pom.xml").toFile(), built)
                          || isNewer(module.resolve("src/main").toFile(), built))) {
        return;
      }
      FileTime began = FileTime.fromMillis(System.currentTimeMillis());
      build(
          root,
          modules,
          demo ? "-DskipTests" : "-Dmaven.test.skip=true",
          target.resolve("holdfast-build.log"));
      Files.setLastModifiedTime(Files.writeString(stamp, ""), began);
      Files.setLastModifiedTime(Files.writeString(target.resolve("holdfast.stamp"), ""), began);
    }
  }

  /** Directories count too: their time changes when a file in them is deleted. */
  private static boolean isNewer(File file, long millis) {
    File[] entries = file.listFiles();
    return file.lastModified() > millis
        || (entries != null && Arrays.stream(entries).anyMatch(entry -> isNewer(entry, millis)));
  }

  private static void build(Path root, String modules, String tests, Path log)
      throws IOException, InterruptedException {
    System.err.println(
        "holdfast: building, which takes several minutes the first time (log: " + log + ")");
    ProcessBuilder maven =
        new ProcessBuilder(
            "cmd.exe",
            "/d",
            "/c",
            ".\\mvnw.cmd",
            "-B",
            "-ntp",
            "-pl",
            modules,
            tests,
            "-Dholdfast.relocated.skip=true",
            "package");
    maven.directory(root.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    if (maven.start().waitFor() != 0) {
      System.err.println(
          "holdfast: the build failed; see "
              + log
              + ". If a member runs from this checkout, stop it first: it locks the jars.");
      System.exit(1);
    }
  }
}
