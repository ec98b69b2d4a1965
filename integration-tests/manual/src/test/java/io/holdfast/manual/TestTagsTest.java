package io.holdfast.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Maven silently ignores a test class whose tags no execution of its module selects. This checks
 * every class against the rules of CONTRIBUTING.md.
 */
@Tag("unit")
class TestTagsTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String ANNOTATION = "@(?:[\\w.]+[.])?(?:Arch)?Tag[(]\"?([\\w.-]+)\"?[)]";
  private static final Pattern TAG = Pattern.compile(ANNOTATION);
  private static final Pattern CLASS_TAG = Pattern.compile("(?m)^" + ANNOTATION);
  private static final Pattern TEST_METHOD =
      Pattern.compile("(?m)^  @(Test|ParameterizedTest|TestFactory|RepeatedTest|Property)\\b");
  private static final Pattern SUPERCLASS =
      Pattern.compile("(?m)^(?:\\w+ )*class \\w+ extends (\\w+)");

  /** Tools in the form of a test, which a script runs by name. */
  private static final Set<String> RUN_BY_HAND = Set.of("ReleaseRecorder");

  private static final Set<String> KINDS =
      Set.of("unit", "simulation", "process", "client", "soak");
  private static final Set<String> WITH_OWN_EXECUTION = Set.of("slow", "alone", "quarkus", "etcd");
  private static final Set<String> FOR_PROCESSES =
      Set.of(
          "etcd",
          "contract",
          "wine",
          "kubernetes",
          "patroni",
          "other-languages",
          "operations-guides",
          "application-guides",
          "everyday",
          "everyday-commands",
          "monitoring-and-frameworks",
          "long-rollouts",
          "application-rollouts",
          "framework-changes",
          "spring-features",
          "journey",
          "console",
          "overload",
          "member-operations",
          "member-features",
          "driver-features",
          "library-features");
  private static final Set<String> FOR_SLOW_UNIT_TESTS = Set.of("command-features");
  private static final Set<String> FOR_SIMULATIONS = Set.of("thorough", "once");

  @Test
  void everyTestClassIsRun() throws IOException {
    List<String> problems = new ArrayList<>();
    List<Path> classes = testClasses();
    assertFalse(classes.isEmpty());
    for (Path file : classes) {
      String path = ROOT.relativize(file).toString().replace('\\', '/');
      String pom = Files.readString(ROOT.resolve(path.replaceFirst("src/test/.*", "pom.xml")));
      if (path.startsWith("integration-tests/spring/")) {
        pom += Files.readString(ROOT.resolve("integration-tests/spring/pom.xml"));
      }
      String source = Files.readString(file);
      String name = file.getFileName().toString().replace(".java", "");
      boolean isTest = name.matches(".*(Test|IT)") || TEST_METHOD.matcher(source).find();
      if (isTest && !RUN_BY_HAND.contains(name) && !source.contains("abstract class " + name)) {
        problems(path, withSuperclasses(file), pom).forEach(one -> problems.add(path + " " + one));
      }
    }
    assertEquals("", String.join("\n", problems), "see \"Where a new test belongs\"");
  }

  @ParameterizedTest
  @CsvSource({
    "a/OneTest.java, '', '', needs exactly one tag for its kind",
    "a/OneTest.java, unit soak, '', needs exactly one tag for its kind",
    "a/OneCheck.java, unit, '', needs a name that ends in Test or IT",
    "a/OneTest.java, unit proces, '', has the unknown tag proces",
    "a/OneIT.java, unit, '', needs the tag process or client",
    "a/OneIT.java, process, '', needs the Failsafe plugin in its module",
    "a/OneTest.java, unit slow, '', needs the execution slow in its module",
    "a/OneTest.java, unit wine, '', 'has the tag wine, which is only for process and client tests'",
    "a/OneTest.java, unit command-features, '', 'has the tag command-features, which is only for slow unit tests'",
    "a/OneTest.java, unit once, '', 'has the tag once, which is only for simulations'",
    "a/OneTest.java, simulation thorough, '', needs the execution every-seed in its module",
    "a/OneTest.java, simulation thorough once, <id>every-seed</id>, has both the tags thorough and once",
    "a/OneTest.java, unit quarkus, <id>quarkus</id>, 'has the tag quarkus, but is not in rest or grpc'"
  })
  void findsAClassThatWouldNotRun(String path, String tags, String pom, String problem) {
    String source = tags.replaceAll("(\\S+) ?", "@Tag(\"$1\")\n");
    assertEquals(List.of(problem), problems(path, source, pom));
  }

  private static List<String> problems(String path, String source, String pom) {
    Set<String> tags = tags(TAG, source);
    boolean process = tags.contains("process") || tags.contains("client");
    List<String> problems = new ArrayList<>();
    problemOfKind(path, source).ifPresent(problems::add);
    if (process && !pom.contains("maven-failsafe-plugin")) {
      problems.add("needs the Failsafe plugin in its module");
    }
    for (String tag : tags) {
      if (WITH_OWN_EXECUTION.contains(tag) && !pom.contains("<id>" + tag + "</id>")) {
        problems.add("needs the execution " + tag + " in its module");
      } else if (FOR_PROCESSES.contains(tag) && !process) {
        problems.add("has the tag " + tag + ", which is only for process and client tests");
      } else if (FOR_SLOW_UNIT_TESTS.contains(tag) && !tags.contains("slow")) {
        problems.add("has the tag " + tag + ", which is only for slow unit tests");
      } else if (FOR_SIMULATIONS.contains(tag) && !tags.contains("simulation")) {
        problems.add("has the tag " + tag + ", which is only for simulations");
      } else if (Stream.of(
              KINDS, WITH_OWN_EXECUTION, FOR_PROCESSES, FOR_SLOW_UNIT_TESTS, FOR_SIMULATIONS)
          .noneMatch(known -> known.contains(tag))) {
        problems.add("has the unknown tag " + tag);
      }
    }
    boolean splitsSeeds =
        source.contains("import io.holdfast.server." + "seed.")
            && tags.contains("simulation")
            && !tags.contains("once");
    if (tags.containsAll(FOR_SIMULATIONS)) {
      problems.add("has both the tags thorough and once");
    } else if ((splitsSeeds || tags.contains("thorough")) && !pom.contains("<id>every-seed</id>")) {
      problems.add("needs the execution every-seed in its module");
    }
    if (tags.contains("quarkus") && !path.matches(".*/server/(rest|grpc)/.*")) {
      problems.add("has the tag quarkus, but is not in rest or grpc");
    }
    return problems;
  }

  /** A tag on one method does not select the others, so only those of the class count. */
  private static Optional<String> problemOfKind(String path, String source) {
    Set<String> kinds = tags(CLASS_TAG, source);
    kinds.retainAll(KINDS);
    if (kinds.size() != 1) {
      return Optional.of("needs exactly one tag for its kind");
    } else if (kinds.contains("soak")) {
      return Optional.empty();
    } else if (!path.matches(".*(Test|IT)[.]java")) {
      return Optional.of("needs a name that ends in Test or IT");
    }
    boolean needsProcess =
        path.endsWith("IT.java")
            || path.startsWith("integration-tests/spring/")
            || source.contains("import io.holdfast.harness." + "RealStore;");
    return needsProcess && !kinds.contains("process") && !kinds.contains("client")
        ? Optional.of("needs the tag process or client")
        : Optional.empty();
  }

  private static Set<String> tags(Pattern pattern, String source) {
    return pattern
        .matcher(source)
        .results()
        .map(tag -> tag.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The source of a class and of its superclasses in the same package, whose tags it inherits. */
  private static String withSuperclasses(Path file) throws IOException {
    String source = Files.readString(file);
    Matcher superclass = SUPERCLASS.matcher(source);
    if (!superclass.find()) {
      return source;
    }
    Path parent = file.resolveSibling(superclass.group(1) + ".java");
    return Files.exists(parent) ? source + withSuperclasses(parent) : source;
  }

  private static List<Path> testClasses() throws IOException {
    List<Path> classes = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            // The examples are built on their own, as users build them.
            boolean skip =
                folder.equals(ROOT.resolve("examples"))
                    || (!folder.equals(ROOT)
                        && folder.getFileName().toString().matches("target|node_modules|[.].*"));
            return skip ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().replace('\\', '/').matches(".*/src/test/java/.*[.]java")) {
              classes.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return classes;
  }
}
