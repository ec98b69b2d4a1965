package io.holdfast.server.cli.gitops;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.driver.Connection;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.Warnings;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.admin.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The file of {@code holdfast plan --out}: the options and hashes of the inputs that a plan was
 * computed from. It holds no property values, because {@code apply} computes the same changes from
 * the same inputs.
 *
 * @param arguments the arguments of {@link FolderOptions} and {@link WriteOptions}
 * @param versions the {@link StoredApplication#version} of each application that was read
 * @param files one hash of all files together. With a hash per file, a reader of the plan could
 *     more easily test guesses of a secret; this way, they must know all other content too.
 * @param changes a hash of the files and the changes
 */
record SavedPlan(
    String directory,
    List<String> arguments,
    boolean prune,
    String cluster,
    SortedMap<String, String> versions,
    String files,
    String changes) {
  private static final String FORMAT = "holdfastPlan";
  private static final int BYTES_MAX = 16 << 20;
  private static final int NAMED_MAX = 5;

  /** Returns a copy that includes the arguments of these write options. */
  SavedPlan with(WriteOptions write) {
    List<String> all = Stream.concat(arguments.stream(), write.arguments().stream()).toList();
    return new SavedPlan(directory, all, prune, cluster, versions, files, changes);
  }

  /** Writes the plan to a file that only its owner can read. */
  void write(Path file) {
    Map<String, Object> json =
        JsonText.object(
            FORMAT,
            1,
            "directory",
            directory,
            "arguments",
            arguments,
            "prune",
            prune,
            "cluster",
            cluster,
            "versions",
            versions,
            "files",
            files,
            "changes",
            changes);
    try {
      if (Files.exists(file) && !Files.isRegularFile(file)) {
        throw new IOException("not a regular file");
      }
      Files.deleteIfExists(file);
      PlatformFiles.createPrivateFile(file);
      Files.writeString(file, JsonText.of(json) + "\n");
    } catch (IOException failed) {
      throw CommandFailure.failed("cannot write " + file + ": " + Reasons.of(failed), "");
    }
  }

  static SavedPlan read(Path file) {
    try {
      if (Files.size(file) > BYTES_MAX) {
        throw invalid(file);
      }
      String text = FileText.detect(Files.readAllBytes(file), false).text();
      return Syntax.JSON.trees(text, false, new Warnings()).stream()
          .findFirst()
          .filter(Tree.Mapping.class::isInstance)
          .map(Tree.Mapping.class::cast)
          .filter(json -> json.text(FORMAT).equals(Optional.of("1")))
          .map(SavedPlan::of)
          .orElseThrow(() -> invalid(file));
    } catch (IOException unreadable) {
      throw CommandFailure.usage(file + ": " + Reasons.of(unreadable), "");
    } catch (IllegalArgumentException malformed) {
      throw invalid(file);
    }
  }

  private static SavedPlan of(Tree.Mapping json) {
    SortedMap<String, String> versions = new TreeMap<>();
    required(json.mapping("versions"))
        .members()
        .forEach(one -> versions.put(one.name(), text(one.value())));
    return new SavedPlan(
        required(json.text("directory")),
        required(json.sequence("arguments")).elements().stream().map(SavedPlan::text).toList(),
        Boolean.parseBoolean(required(json.text("prune"))),
        required(json.text("cluster")),
        versions,
        required(json.text("files")),
        required(json.text("changes")));
  }

  private static <T> T required(Optional<T> field) {
    return field.orElseThrow(IllegalArgumentException::new);
  }

  private static String text(Tree tree) {
    if (tree instanceof Tree.Scalar scalar) {
      return scalar.value().toString();
    }
    throw new IllegalArgumentException();
  }

  static CommandFailure invalid(Path file) {
    return CommandFailure.usage(
        file + " is not a saved plan of this release",
        "Specify a folder, or a file from holdfast plan --out.");
  }

  /** Throws a {@link CommandFailure} unless the plan was made for this cluster. */
  void checkCluster(String now) {
    if (!cluster.equals(now)) {
      throw stale("it was made for the cluster " + cluster + ", and this is " + now);
    }
  }

  /** Throws a {@link CommandFailure} unless a new plan has the same inputs and changes. */
  void checkSameAs(SavedPlan now) {
    if (!files.equals(now.files)) {
      throw stale("the files in " + now.directory + " have changed");
    }
    List<String> changed =
        List.copyOf(
            new TreeSet<>(
                Stream.concat(versions.keySet().stream(), now.versions.keySet().stream())
                    .filter(name -> !Objects.equals(versions.get(name), now.versions.get(name)))
                    .toList()));
    if (!changed.isEmpty()) {
      throw stale(
          "keys of "
              + String.join(", ", changed.subList(0, Math.min(changed.size(), NAMED_MAX)))
              + (changed.size() > NAMED_MAX ? " and others" : "")
              + " have changed");
    }
    if (!changes.equals(now.changes)) {
      throw stale("the same files now need other changes");
    }
  }

  private static CommandFailure stale(String reason) {
    return CommandFailure.failed(
            "the saved plan is stale: " + reason, "Run holdfast plan again, and review it.")
        .unchanged();
  }

  /** Returns the cluster's ID, from the first member that responds. */
  static String clusterOf(Connection store) {
    return Long.toHexString(StoreOptions.anyStatus(store).clusterId());
  }
}
