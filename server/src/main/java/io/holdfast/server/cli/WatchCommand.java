package io.holdfast.server.cli;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.server.cli.access.ConnectionOptions;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast watch}: shows changes as they happen, until Ctrl-C. */
@Command(
    name = "watch",
    preprocessor = WatchCommand.ProgramWords.class,
    description = "Show changes as they happen, until Ctrl-C: PUT or DELETE, the key, the value.",
    footer = {
      "",
      "Examples:",
      "  holdfast watch --prefix config/",
      "  holdfast watch greeting --rev 1          from the beginning of the kept history",
      "  holdfast watch greeting -- ./reload.sh   run a program for each change",
      "",
      "The program gets ETCD_WATCH_REVISION and, in quotes, ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY",
      "and ETCD_WATCH_VALUE. If it fails, the watch ends. A program without arguments needs its",
      "path: any other single word behind -- is the end of the range.",
      "",
      "When a member goes away the watch goes on at another one, without a gap."
    })
public final class WatchCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private RangeOptions keys;
  @Mixin private FormOption form;

  @Option(
      names = "--rev",
      paramLabel = "revision",
      defaultValue = "0",
      description = "Begin with this revision; 0 for what happens from now on.")
  private long revision;

  @Option(names = "--prev-kv", description = "Also show what the key held before.")
  private boolean previous;

  @Option(
      names = "--progress-notify",
      description = "Also show the revision when a member tells it without a change.")
  private boolean progress;

  private Optional<EventProgram> program = Optional.empty();

  /** Takes the words behind {@code --} for the program, unless the key is still to come. */
  static final class ProgramWords implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // The library hands over a Stack.
    public boolean preprocess(
        Stack<String> words, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
      // The first word is on top.
      int dashes = words.lastIndexOf("--");
      if (isProgram(words.subList(0, Math.max(0, dashes)))
          && hasKey(words.subList(dashes + 1, words.size()), command)) {
        List<String> behind = new ArrayList<>(words.subList(0, dashes));
        Collections.reverse(behind);
        ((WatchCommand) command.userObject()).program = Optional.of(new EventProgram(behind));
        words.subList(0, dashes + 1).clear();
      }
      return false;
    }

    /** A single word may also be the end of the range. */
    private static boolean isProgram(List<String> behind) {
      if (behind.size() != 1) {
        return !behind.isEmpty();
      }
      Path file = Path.of(behind.get(0));
      return file.getParent() != null && Files.isRegularFile(file) && Files.isExecutable(file);
    }

    private static boolean hasKey(List<String> reversed, CommandSpec command) {
      int at = reversed.size() - 1;
      while (at >= 0 && reversed.get(at).startsWith("-")) {
        OptionSpec option = command.optionsMap().get(reversed.get(at));
        at -= 1 + (option == null ? 0 : option.arity().min());
      }
      return at >= 0;
    }
  }

  @Override
  public Integer call() {
    if (revision < 0) {
      throw new ParameterException(spec.commandLine(), "--rev cannot be negative");
    }
    WatchRequest request = WatchRequest.of(keys.range());
    if (revision > 0) {
      request = request.fromRevision(revision);
    }
    WatchRequest wanted = previous ? request.withPrevious() : request;
    return connection.access().use(keys.action("watch", "read"), store -> follow(store, wanted));
  }

  private int follow(Connection store, WatchRequest request) {
    // A watch waits for its store for ever; whoever has just begun one wants to know that it
    // stands.
    store.range(RangeRequest.of(request.range()).countOnly().consistency(Consistency.SERIALIZABLE));
    CompletableFuture<Void> ended = new CompletableFuture<>();
    PrintWriter err = spec.commandLine().getErr();
    try (Output output = form.output();
        Watch watch =
            store.watch(
                request, new Printer(output, form.isJson(), progress, program, err, ended))) {
      ended.join();
      return watch.isClosed() ? 0 : 1;
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeException known) {
        throw known;
      }
      throw failed;
    }
  }

  private record Printer(
      Output output,
      boolean json,
      boolean progress,
      Optional<EventProgram> program,
      PrintWriter err,
      CompletableFuture<Void> ended)
      implements WatchListener {
    @Override
    public void onEvents(WatchBatch batch) {
      print(batch.revision(), batch.events());
    }

    @Override
    public void onResync(WatchResync resync) {
      err.println(
          "holdfast: history up to revision "
              + resync.revision()
              + " is compacted; showing only what differs now");
      err.flush();
      print(resync.revision(), resync.differences());
    }

    @Override
    public void onProgress(long revision) {
      if (progress) {
        output.line(json ? Json.events(revision, List.of()) : "progress notify: " + revision);
        output.flush();
      }
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      err.println("holdfast: interrupted, trying to go on: " + cause.getMessage());
      err.flush();
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      cause.ifPresentOrElse(ended::completeExceptionally, () -> ended.complete(null));
    }

    private void print(long revision, List<WatchEvent> events) {
      if (json) {
        output.line(Json.events(revision, events));
      } else {
        for (WatchEvent event : events) {
          output.line(event.type().name());
          event.previous().ifPresent(output::lines);
          output.lines(event.keyValue());
        }
      }
      output.flush();
      program.ifPresent(each -> events.forEach(each::run));
    }
  }
}
