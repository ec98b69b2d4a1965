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
import io.holdfast.server.cli.access.FormOption;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.coordination.BlockingWait;
import io.holdfast.server.cli.text.Notes;
import java.io.File;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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
    description = "Watch a key or a range of keys for changes.",
    footer = {
      "",
      "Examples:",
      "  holdfast watch --prefix config/",
      "  holdfast watch greeting --rev 1          # start at the oldest retained revision",
      "  holdfast watch greeting -- ./reload.sh   # run a program for each event",
      "",
      "Prints PUT or DELETE, the key and the value for each event, until Ctrl-C. If"
          + " a member fails, the watch resumes on another one without missing events.",
      "",
      "The program receives ETCD_WATCH_REVISION and, in quotes,"
          + " ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY and ETCD_WATCH_VALUE. If it fails,"
          + " the watch stops. Give a program without arguments by its path: any other"
          + " single word after -- is taken as RANGE_END."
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
      description = "Start at this revision; 0 for new events only.")
  private long revision;

  @Option(names = "--prev-kv", description = "Also print the previous key and value.")
  private boolean previous;

  @Option(names = "--progress-notify", description = "Also print progress notifications.")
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
      // Not a Path, which rejects keys that are invalid file names on Windows.
      File file = new File(behind.get(0));
      return file.getParent() != null && file.isFile() && file.canExecute();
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
    try (Output output = form.output();
        Watch watch =
            store.watch(
                request, new Printer(output, form.isJson(), progress, program, spec, ended))) {
      BlockingWait.value(ended);
      return watch.isClosed() ? 0 : 1;
    }
  }

  private record Printer(
      Output output,
      boolean json,
      boolean progress,
      Optional<EventProgram> program,
      CommandSpec spec,
      CompletableFuture<Void> ended)
      implements WatchListener {
    @Override
    public void onEvents(WatchBatch batch) {
      print(batch.revision(), batch.events());
    }

    @Override
    public void onResync(WatchResync resync) {
      Notes.print(
          spec,
          " history up to revision "
              + resync.revision()
              + " is compacted; showing only the differences from the current state");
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
      Notes.print(spec, " watch interrupted, reconnecting: " + cause.getMessage());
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
