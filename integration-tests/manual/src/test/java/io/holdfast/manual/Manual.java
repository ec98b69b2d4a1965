package io.holdfast.manual;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The Markdown files below a directory, and the other files that refer to them. */
final class Manual {
  private static final Pattern EXTERNAL = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*:.*");
  private static final Pattern URL = Pattern.compile("https?://\\S+");
  private static final Pattern PAGE_PATH =
      Pattern.compile("\\bdocs/[\\w./-]+\\.md\\b(#[\\w-]+)?|\\bdocs/adr/(\\d{4})");

  /** Build output, dependencies, records of releases, data directories and tools' directories. */
  private static final Pattern IGNORED_DIRECTORY =
      Pattern.compile("target|node_modules|records|.*\\.(holdfast|etcd)|\\.(?!ci$).*");

  private static final long SOURCE_BYTES_MAX = 1 << 20;

  private final Path root;
  private final Path docs;
  private final Map<Path, Page> pages = new TreeMap<>();
  private final List<Path> sources = new ArrayList<>();

  Manual(Path directory) throws IOException {
    root = directory.toAbsolutePath().normalize();
    docs = root.resolve("docs");
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return !folder.equals(root) && IGNORED_DIRECTORY.matcher(name(folder)).matches()
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (name(file).endsWith(".md")) {
              pages.put(file, Page.read(file));
            } else if (attributes.isRegularFile()
                && attributes.size() <= SOURCE_BYTES_MAX
                && !name(file).endsWith(".log")) {
              sources.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
  }

  int pageCount() {
    return pages.size();
  }

  /** Relative links and images whose file or heading does not exist. */
  List<String> brokenLinks() {
    List<String> broken = new ArrayList<>();
    pages.forEach(
        (file, page) -> {
          for (String link : page.destinations()) {
            if (!EXTERNAL.matcher(link).matches()) {
              fault(target(file, link), link).ifPresent(why -> broken.add(report(file, link, why)));
            }
          }
        });
    return broken;
  }

  /** Paths of pages in source files, scripts and alert rules that lead nowhere. */
  List<String> brokenReferences() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : sources) {
      // Any bytes are valid in this encoding, and the paths are ASCII.
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      if (!text.contains("docs/")) {
        continue;
      }
      Matcher found = PAGE_PATH.matcher(URL.matcher(text).replaceAll(""));
      while (found.find()) {
        String path = found.group();
        Optional<String> fault =
            found.group(2) == null
                ? fault(root.resolve(withoutAnchor(path)), path)
                : decisionFault(found.group(2));
        fault.ifPresent(why -> broken.add(report(file, path, why)));
      }
    }
    return broken;
  }

  /** Pages that the index does not link to, either directly or by their directory. */
  List<String> pagesMissingFromIndex() {
    Path index = docs.resolve("README.md");
    Set<Path> listed =
        pages.get(index).destinations().stream()
            .filter(link -> !EXTERNAL.matcher(link).matches())
            .map(link -> target(index, link))
            .collect(Collectors.toSet());
    return pages.keySet().stream()
        .filter(file -> file.startsWith(docs) && !file.equals(index))
        .filter(file -> !listed.contains(file) && !listed.contains(file.getParent()))
        .map(this::relative)
        .toList();
  }

  private Optional<String> fault(Path target, String link) {
    if (!target.startsWith(root) || !Files.exists(target)) {
      return Optional.of("no such file");
    }
    int hash = link.indexOf('#');
    Page page = pages.get(target);
    if (hash >= 0 && page != null && !page.anchors().contains(link.substring(hash + 1))) {
      return Optional.of("no such heading");
    }
    return Optional.empty();
  }

  private Optional<String> decisionFault(String number) {
    boolean exists =
        pages.keySet().stream()
            .anyMatch(
                file -> file.startsWith(docs.resolve("adr")) && name(file).startsWith(number));
    return exists ? Optional.empty() : Optional.of("no such file");
  }

  private static Path target(Path page, String link) {
    String path = withoutAnchor(link);
    return path.isEmpty() ? page : page.resolveSibling(path).normalize();
  }

  private static String withoutAnchor(String link) {
    int hash = link.indexOf('#');
    return hash < 0 ? link : link.substring(0, hash);
  }

  private String report(Path file, String link, String why) {
    return relative(file) + ": " + link + ": " + why;
  }

  private String relative(Path file) {
    return root.relativize(file).toString().replace('\\', '/');
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
