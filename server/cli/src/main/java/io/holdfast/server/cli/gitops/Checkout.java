package io.holdfast.server.cli.gitops;

import com.google.common.base.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Queries {@code git} for the commit and state of a folder, lazily. Thread-safe. */
final class Checkout {
  /** A commit, with its committer's date if that is known. */
  record Commit(String hash, Optional<OffsetDateTime> date) {
    private static final Pattern START =
        Pattern.compile("([0-9a-f]{7,64})\\b(?: (\\d{4}-[\\d-]+T[\\d:+Z-]+))?");

    /** Parses the commit that a change's message starts with, in Git's format {@code %h %cI}. */
    static Optional<Commit> in(String message) {
      Matcher start = START.matcher(message);
      if (!start.lookingAt()) {
        return Optional.empty();
      }
      try {
        return Optional.of(
            new Commit(
                start.group(1), Optional.ofNullable(start.group(2)).map(OffsetDateTime::parse)));
      } catch (DateTimeParseException otherText) {
        return Optional.of(new Commit(start.group(1), Optional.empty()));
      }
    }
  }

  /** How the folder's commit relates to another. */
  enum Age {
    OLDER,
    SAME_OR_NEWER,
    UNKNOWN
  }

  /** The result of a git command. The exit code is -1 if git could not be run. */
  private record Result(int exit, String output) {}

  /**
   * Matches an entry of {@code git ls-files -t --stage -z} that may be missing from the working
   * tree: a file with the skip-worktree bit, or a submodule (mode 160000). Group 1 is its path.
   */
  private static final Pattern OMITTED =
      Pattern.compile("(?:^|\\x00)(?:S \\d+|. 160000) \\w+ \\d\\t([^\\x00]+)");

  /**
   * Matches an unmerged index entry. Stage 1 is the common ancestor, and 2 and 3 are the two sides.
   */
  private static final Pattern UNMERGED = Pattern.compile(" ([123])\\t([^\\x00]+)");

  /** Matches the owner and the name of a repository at the end of its URL, for any protocol. */
  private static final Pattern REPOSITORY = Pattern.compile("([^/:@]+/[^/]+?)(?:\\.git)?/*$");

  private static final int MESSAGE_CHARS_MAX = 1_000;

  private final Path directory;
  private final Optional<Commit> named;
  private final boolean inRepository;
  private final Map<List<String>, Result> results = new ConcurrentHashMap<>();

  /**
   * Creates the checkout of a folder. If the folder is not tracked by Git, its commit is parsed
   * from the start of {@code message}, the value of {@code -m}.
   */
  Checkout(Path directory, String message) {
    this.directory = directory.toAbsolutePath().normalize();
    named = Commit.in(message);
    inRepository =
        Stream.iterate(this.directory, Objects::nonNull, Path::getParent)
            .anyMatch(folder -> Files.exists(folder.resolve(".git")));
  }

  Optional<Commit> commit() {
    Result tracked = git("ls-tree", "HEAD");
    return tracked.exit == 0 && !tracked.output.isEmpty()
        ? Commit.in(git("log", "-1", "--no-show-signature", "--format=%H %cI").output)
        : named;
  }

  /**
   * Returns the message for the history, in which later runs find the commit and the folder: {@code
   * 3f2a1c9e77b0 2026-01-12T12:00+01:00 Raise the pool size [apply 5d41402a]}.
   *
   * @param given the value of {@code -m}; if it is empty, the commit's subject is used
   */
  String message(String given) {
    String text = given;
    Optional<Commit> own = commit();
    if (own.isPresent() && named.filter(one -> own.get().hash.startsWith(one.hash)).isEmpty()) {
      String start =
          git("log", "-1", "--no-show-signature", "--abbrev=12", "--format=%h %cI").output;
      String subject = git("log", "-1", "--no-show-signature", "--format=%s").output;
      text = start.strip() + " " + (given.isEmpty() ? subject.strip() : given);
    }
    return (Ascii.truncate(text, MESSAGE_CHARS_MAX - mark().length() - 1, "...") + " " + mark())
        .strip();
  }

  /**
   * Returns whether a {@link #message} is that of this folder. That of another branch is not, since
   * each branch may have the files of other profiles.
   */
  boolean hasWritten(String message) {
    return message.endsWith(mark())
        && Commit.in(message)
            .filter(other -> commit().isPresent() && comparedWith(other) == Age.UNKNOWN)
            .isEmpty();
  }

  /** Identifies the folder by its repository and its path in it, or else by its absolute path. */
  private String mark() {
    Matcher repository = REPOSITORY.matcher(git("config", "remote.origin.url").output.strip());
    String identity =
        repository.find()
            ? repository.group(1) + "/" + git("rev-parse", "--show-prefix").output.strip()
            : directory.toString();
    return "[apply %.8s]".formatted(new Digest().add(identity).text());
  }

  /** Returns whether the folder is in a Git repository that the git command cannot read. */
  boolean isUnreadable() {
    return inRepository && git("ls-tree", "HEAD").exit != 0;
  }

  /** The tracked paths that a sparse checkout or an uninitialized submodule leaves out. */
  List<String> notCheckedOut() {
    return OMITTED
        .matcher(index())
        .results()
        .map(entry -> entry.group(1))
        .filter(
            path ->
                !Files.isRegularFile(directory.resolve(path))
                    && !Files.exists(directory.resolve(path).resolve(".git")))
        .toList();
  }

  /**
   * Returns the paths with a merge conflict in which one side has renamed or deleted the file. Git
   * writes no conflict markers into such a file.
   */
  List<String> conflictsWithoutMarkers() {
    Map<String, String> stages = new TreeMap<>();
    UNMERGED
        .matcher(index())
        .results()
        .forEach(entry -> stages.merge(entry.group(2), entry.group(1), String::concat));
    stages.values().removeIf(found -> found.endsWith("23"));
    return List.copyOf(stages.keySet());
  }

  private String index() {
    return git("ls-files", "-t", "--stage", "-z").output;
  }

  /**
   * Compares the folder's commit with another by ancestry, or by date if the clone lacks the
   * commits between them.
   */
  Age comparedWith(Commit other) {
    Commit own = commit().orElseThrow();
    if (own.hash.startsWith(other.hash)
        || other.hash.startsWith(own.hash)
        || git("merge-base", "--is-ancestor", other.hash, own.hash).exit == 0) {
      return Age.SAME_OR_NEWER;
    }
    if (git("merge-base", "--is-ancestor", own.hash, other.hash).exit == 0) {
      return Age.OLDER;
    }
    boolean diverged = git("merge-base", own.hash, other.hash).exit == 0;
    if (diverged
        || own.date.isEmpty()
        || other.date.isEmpty()
        || own.date.get().isEqual(other.date.get())) {
      return Age.UNKNOWN;
    }
    return own.date.get().isBefore(other.date.get()) ? Age.OLDER : Age.SAME_OR_NEWER;
  }

  private Result git(String... arguments) {
    List<String> command = new ArrayList<>(List.of("git", "-C", directory.toString()));
    command.addAll(List.of(arguments));
    return inRepository ? results.computeIfAbsent(command, Checkout::run) : new Result(-1, "");
  }

  private static Result run(List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    // A partial clone would otherwise fetch a missing commit, and might ask for a password.
    builder.environment().put("GIT_ALLOW_PROTOCOL", "none");
    try {
      Process process = builder.start();
      try (InputStream output = process.getInputStream()) {
        String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.onExit().join().exitValue(), text);
      }
    } catch (IOException notInstalled) {
      return new Result(-1, "");
    }
  }
}
