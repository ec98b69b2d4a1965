package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A file that nobody can read in one sitting has more than one responsibility. */
@Tag("unit")
public class SourceFilesTest {
  private static final int LINES_MAX = 700;
  private static final Pattern THREADS = Pattern.compile("(?i)thread|loop|timer");
  private static final int METHOD_LINES_MAX = 70;
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();
  private static final String SERVER = Path.of("java", "io", "holdfast", "server").toString();
  public static final List<Path> SOURCES =
      Stream.of("server", "driver", "config-source")
          .flatMap(folder -> javaFilesBelow(ROOT.resolve(folder)).stream())
          .filter(file -> file.toString().contains(Path.of("src", "main", "java").toString()))
          .filter(file -> !file.startsWith(ROOT.resolve("config-source/quarkus/application")))
          .toList();

  /** Both libraries have released it, in the package of the ConfigSource. */
  private static final Path LIVE =
      ROOT.resolve("config-source/core/src/main/java/io/holdfast/config/Live.java");

  @Test
  void noPackageIsInTwoModules() {
    Map<String, Set<Path>> folders = new TreeMap<>();
    for (Path file : SOURCES) {
      if (!file.equals(LIVE)) {
        Path folder = ROOT.relativize(file.getParent());
        String name = folder.toString().replaceFirst(".*?src.main.java.", "");
        folders.computeIfAbsent(name, unused -> new TreeSet<>()).add(folder);
      }
    }
    assertEquals(List.of(), folders.values().stream().filter(all -> all.size() > 1).toList());
  }

  @Test
  void noSourceFileIsTooLongToRead() {
    assertTrue(SOURCES.size() > 100, "found only " + SOURCES.size() + " below " + ROOT);
    List<String> tooLong =
        SOURCES.stream()
            .filter(file -> lines(file) > LINES_MAX)
            .map(file -> ROOT.relativize(file) + " has " + lines(file) + " lines")
            .toList();
    assertEquals(List.of(), tooLong, "split by responsibility");
  }

  @Test
  void everyPackageHasAnOverviewAndThoseOfTheServerNameTheirThreads() throws IOException {
    List<Path> lacking = new ArrayList<>();
    for (Path folder : SOURCES.stream().map(Path::getParent).distinct().toList()) {
      if (folder.equals(LIVE.getParent())) {
        continue;
      }
      Path overview = folder.resolve("package-info.java");
      if (!Files.exists(overview)
          || (folder.toString().contains(SERVER)
              && !THREADS.matcher(Files.readString(overview)).find())) {
        lacking.add(ROOT.relativize(overview));
      }
    }
    assertEquals(List.of(), lacking, "say what is inside, and which threads come there");
  }

  @Test
  void aLongMethodSaysWhy() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<String> tooLong = new ArrayList<>();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(SOURCES));
      for (CompilationUnitTree unit : task.parse()) {
        new LongMethods(Trees.instance(task)).scan(unit, tooLong);
      }
    }
    assertEquals(List.of(), tooLong, "split it, or say \"Long because\" in its Javadoc");
  }

  private static final class LongMethods extends TreePathScanner<Void, List<String>> {
    private final Trees trees;

    LongMethods(Trees trees) {
      this.trees = trees;
    }

    @Override
    public Void visitMethod(MethodTree method, List<String> found) {
      CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
      SourcePositions positions = trees.getSourcePositions();
      LineMap lines = unit.getLineMap();
      if (method.getBody() != null) {
        long first = lines.getLineNumber(positions.getStartPosition(unit, method.getBody()));
        long last = lines.getLineNumber(positions.getEndPosition(unit, method.getBody()));
        String comment = trees.getDocComment(getCurrentPath());
        if (last - first >= METHOD_LINES_MAX
            && (comment == null || !comment.contains("Long because"))) {
          found.add(unit.getSourceFile().getName() + ":" + first);
        }
      }
      return super.visitMethod(method, found);
    }
  }

  /** Nothing that a build has made. */
  private static List<Path> javaFilesBelow(Path top) {
    List<Path> found = new ArrayList<>();
    SimpleFileVisitor<Path> collector =
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return folder.endsWith("target") || folder.endsWith(".git")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(".java")) {
              found.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        };
    try {
      Files.walkFileTree(top, collector);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }

  private static long lines(Path file) {
    try (Stream<String> lines = Files.lines(file)) {
      return lines.count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
