package io.holdfast.server.cli.bench;

import com.google.protobuf.ByteString;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast bench}: puts a store under load and says how fast it was, and at what cost. */
@Command(
    name = "bench",
    sortOptions = false,
    description = {
      "Benchmark the throughput, latency and CPU time of an etcd v3 server.",
      "",
      "Workloads: put; get (one key); range (--range-size keys); txn (one"
          + " comparison and two puts); watch (--watchers on one key over --streams,"
          + " while --clients write to it); light (one put for every ten gets, on a fixed"
          + " schedule of --rate requests per second).",
      "With --against, two clusters are measured in alternating windows and compared.",
      "'bench batch' reads the arguments of one benchmark from each line of standard input and"
          + " runs them in one JVM, so that the client stays warm. An empty line follows each"
          + " report."
    },
    footer = {
      "",
      "Examples:",
      "  holdfast bench put --endpoints 127.0.0.1:2379 --clients 64 --total 100000",
      "  holdfast bench get --endpoints 127.0.0.1:2379 --pids 4711 \\",
      "      --against 127.0.0.1:12379 --against-pids 4712 --windows 5 --seconds 5 --warm-up 10"
    })
public final class BenchCommand implements Callable<Integer> {
  private static final double CLIENT_WARM_UP_SECONDS = 30;
  private static final double LIGHT_WARM_UP_SECONDS = 10;
  private static final double LIGHT_WARM_UP_RATE = 1_000;

  /** The loads by the name they have on the command line. */
  enum Load {
    put,
    get,
    range,
    txn,
    watch,
    light,
    batch
  }

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "LOAD",
      description = "The workload: put, get, range, txn, watch or light; or batch.")
  private Load load;

  @Mixin private ConnectionOptions connection;

  @Option(
      names = "--pids",
      paramLabel = "pid,...",
      split = ",",
      description = "Process IDs of the servers, to report CPU time per operation and memory.")
  private List<Long> pids = List.of();

  @Option(
      names = "--name",
      paramLabel = "text",
      defaultValue = "holdfast",
      description = "Name of the cluster in the report.")
  private String name;

  @Option(
      names = "--against",
      paramLabel = "host:port,...",
      description = "Endpoints of a second cluster to compare with, using the same credentials.")
  private String against;

  @Option(
      names = "--against-pids",
      paramLabel = "pid,...",
      split = ",",
      description = "Process IDs of the second cluster.")
  private List<Long> againstPids = List.of();

  @Option(
      names = "--against-name",
      paramLabel = "text",
      defaultValue = "etcd",
      description = "Name of the second cluster in the report.")
  private String againstName;

  @Option(
      names = "--also-against",
      paramLabel = "host:port,...",
      description = "Endpoints of a third cluster, such as an older release.")
  private String alsoAgainst;

  @Option(
      names = "--also-against-pids",
      paramLabel = "pid,...",
      split = ",",
      description = "Process IDs of the third cluster.")
  private List<Long> alsoAgainstPids = List.of();

  @Option(
      names = "--clients",
      paramLabel = "number",
      defaultValue = "64",
      description = "Number of concurrent requests (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--conns",
      paramLabel = "number",
      defaultValue = "8",
      description = "Number of connections that the clients share (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Option(
      names = "--total",
      paramLabel = "number",
      description = "Number of requests per measurement window (default: 100000).")
  private Long total;

  @Option(
      names = "--seconds",
      paramLabel = "number",
      description = "Duration of a measurement window, instead of --total.")
  private Double seconds;

  @Option(
      names = "--windows",
      paramLabel = "number",
      defaultValue = "1",
      description =
          "Measurement windows per cluster; the report shows medians (default:"
              + " ${DEFAULT-VALUE}).")
  private int windows;

  @Option(
      names = "--warm-up",
      paramLabel = "seconds",
      defaultValue = "0",
      description = "Seconds of load before measuring. A cold client halves the throughput.")
  private double warmUpSeconds;

  @Option(
      names = "--warm-client-on",
      paramLabel = "host:port,...",
      description =
          "Warm up the client against this other cluster for 30 s (light: 10 s). The measured"
              + " clusters stay cold and are measured one after the other.")
  private String warmClientOn;

  @Option(
      names = "--key-size",
      paramLabel = "bytes",
      defaultValue = "16",
      description = "Key size in bytes (default: ${DEFAULT-VALUE}).")
  private int keyBytes;

  @Option(
      names = "--val-size",
      paramLabel = "bytes",
      defaultValue = "256",
      description = "Value size in bytes (default: ${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--value",
      paramLabel = "text",
      description = "Write this value instead of random bytes, for keys that have a schema.")
  private String value;

  @Option(
      names = "--key-space",
      paramLabel = "number",
      defaultValue = "10000",
      description = "Number of distinct keys (default: ${DEFAULT-VALUE}).")
  private int keySpace;

  @Option(
      names = "--prefix",
      paramLabel = "text",
      defaultValue = "bench/",
      description = "Prefix of all keys (default: ${DEFAULT-VALUE}).")
  private String prefix;

  @Option(
      names = "--range-size",
      paramLabel = "number",
      defaultValue = "1000",
      description = "Number of keys per range response (default: ${DEFAULT-VALUE}).")
  private int rangeSize;

  @Option(names = "--serializable", description = "Use serializable instead of linearizable reads.")
  private boolean serializable;

  @Option(
      names = "--watchers",
      paramLabel = "number",
      defaultValue = "1000",
      description = "Number of watchers (default: ${DEFAULT-VALUE}).")
  private int watchers;

  @Option(
      names = "--idle-watchers",
      paramLabel = "number",
      defaultValue = "0",
      description = "Additional watchers on keys that never change (default: ${DEFAULT-VALUE}).")
  private int idleWatchers;

  @Option(
      names = "--streams",
      paramLabel = "number",
      defaultValue = "10",
      description = "Number of streams that the watchers share (default: ${DEFAULT-VALUE}).")
  private int streams;

  @Option(names = "--own-keys", description = "Give each watcher its own key.")
  private boolean ownKeys;

  @Option(
      names = "--rate",
      paramLabel = "number",
      defaultValue = "220",
      description = "Requests per second of the light workload (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(names = "--gateway", description = "Send the light workload through the JSON gateway.")
  private boolean gateway;

  @Option(names = "--fill", description = "Write every key once before measuring.")
  private boolean fill;

  @Option(names = "--json", description = "Print one JSON line per cluster instead of a table.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (load == Load.batch) {
      return runBatch();
    }
    checkBounds();
    Access access = connection.access();
    List<Target> targets = new ArrayList<>();
    try {
      Loads loads =
          value == null
              ? new Loads(prefix, keySpace, keyBytes, valueBytes, clients)
              : new Loads(prefix, keySpace, keyBytes, ByteString.copyFromUtf8(value), clients);
      if (load == Load.light) {
        runLight(access, loads);
        return 0;
      }
      Runner runner = new Runner(System.err, Terminal.isThere());
      if (warmClientOn != null) {
        try (Target other =
            new Target(
                "client", access.to("warm-client-on", warmClientOn), List.of(), connections)) {
          runner.warmUp(other, workload(loads), CLIENT_WARM_UP_SECONDS);
        }
      }
      targets.add(new Target(name, access, pids, connections));
      if (against != null) {
        targets.add(
            new Target(againstName, access.to("against", against), againstPids, connections));
      }
      if (alsoAgainst != null) {
        targets.add(
            new Target(
                "third", access.to("also-against", alsoAgainst), alsoAgainstPids, connections));
      }
      targets.forEach(loads::tryOut);
      if (fill) {
        targets.forEach(loads::fill);
      }
      // A store that has just started would go on compiling itself while it waits for its turn.
      List<List<Target>> rounds =
          warmClientOn == null ? List.of(targets) : targets.stream().map(List::of).toList();
      List<Summary> summaries = new ArrayList<>();
      for (List<Target> inTurns : rounds) {
        runner
            .run(inTurns, workload(loads), warmUpSeconds, windows, limit())
            .forEach((target, measured) -> summaries.add(Summary.of(target, measured)));
      }
      Report.print(System.out, title(), summaries, json);
      return 0;
    } catch (BenchFailure e) {
      System.err.println("holdfast bench: " + e.getMessage());
      return ExitCodes.FAILED;
    } finally {
      targets.forEach(Target::close);
    }
  }

  /** Stops at the first benchmark that fails, with its exit code. */
  private int runBatch() throws IOException {
    if (!spec.commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "batch takes no options: put them on each line of its input");
    }
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.isBlank()) {
        continue;
      }
      CommandLine next = new CommandLine(new BenchCommand());
      next.setExecutionExceptionHandler(spec.commandLine().getExecutionExceptionHandler());
      next.setParameterExceptionHandler(spec.commandLine().getParameterExceptionHandler());
      int exitCode = next.execute(line.strip().split("\\s+", -1));
      if (exitCode != 0) {
        return exitCode;
      }
      System.out.println();
      System.out.flush();
    }
    return 0;
  }

  private void runLight(Access access, Loads loads) {
    LightLoad light = loads.light();
    if (warmClientOn != null) {
      Access other = access.to("warm-client-on", warmClientOn);
      try (Target target = new Target("client", other, List.of(), connections);
          LightLoad.Client client = lightClient(other, target)) {
        light.run(target, client, LIGHT_WARM_UP_RATE, LIGHT_WARM_UP_SECONDS);
      }
    }
    try (Target target = new Target(name, access, pids, connections);
        LightLoad.Client client = lightClient(access, target)) {
      loads.tryOut(target);
      if (fill) {
        loads.fill(target);
      }
      if (warmUpSeconds > 0) {
        light.run(target, client, rate, warmUpSeconds);
      }
      List<Window> puts = new ArrayList<>();
      List<Window> gets = new ArrayList<>();
      for (int i = 0; i < windows; i++) {
        LightLoad.Result result = light.run(target, client, rate, seconds);
        puts.add(result.puts());
        gets.add(result.gets());
      }
      Report.print(System.out, "light, puts", List.of(Summary.of(name, puts)), json);
      Report.print(System.out, "light, gets", List.of(Summary.of(name, gets)), json);
    }
  }

  private LightLoad.Client lightClient(Access access, Target target) {
    return gateway ? new GatewayClient(access) : new GrpcClient(target, access.commandTimeout());
  }

  private Workload workload(Loads loads) {
    return switch (load) {
      case put -> loads.put();
      case get -> loads.get(serializable);
      case range -> loads.range(rangeSize, serializable);
      case txn -> loads.txn();
      case watch -> loads.watch(watchers, idleWatchers, streams, ownKeys);
      case light, batch -> throw new IllegalStateException(load + " is not a closed loop");
    };
  }

  private Supplier<Limit> limit() {
    if (seconds != null) {
      return () -> Limit.seconds(seconds);
    }
    long operations = total == null ? 100_000 : total;
    return () -> Limit.operations(operations);
  }

  private String title() {
    String shape =
        switch (load) {
          case range -> ", " + rangeSize + " keys each";
          case watch ->
              ", "
                  + watchers
                  + " watchers on "
                  + streams
                  + " streams"
                  + (ownKeys ? ", own keys" : "")
                  + (idleWatchers > 0 ? ", " + idleWatchers + " idle ones" : "");
          default -> "";
        };
    return load + ", " + clients + " clients" + shape;
  }

  private void checkBounds() {
    check(clients, 1, 100_000, "--clients");
    check(connections, 1, 10_000, "--conns");
    check(windows, 1, 1_000, "--windows");
    check(keyBytes, 1, 4_096, "--key-size");
    check(valueBytes, 0, 1_500_000, "--val-size");
    check(keySpace, 1, 10_000_000, "--key-space");
    check(rangeSize, 1, 1_000_000, "--range-size");
    check(watchers, 1, 1_000_000, "--watchers");
    check(idleWatchers, 0, 1_000_000, "--idle-watchers");
    check(streams, 1, watchers, "--streams");
    check(rate, 1, 1_000_000, "--rate");
    if (load == Load.light && (seconds == null || against != null || alsoAgainst != null)) {
      throw new ParameterException(
          spec.commandLine(), "the light workload needs --seconds, and measures only one cluster");
    }
    if (load != Load.light
        && (gateway || spec.commandLine().getParseResult().hasMatchedOption("--rate"))) {
      throw new ParameterException(
          spec.commandLine(), "--rate and --gateway apply only to the light workload");
    }
    if (total != null && seconds != null) {
      throw new ParameterException(spec.commandLine(), "specify only one of --total and --seconds");
    }
    if ((total != null && total < 1) || (seconds != null && !(seconds > 0 && seconds < 86_400))) {
      throw new ParameterException(
          spec.commandLine(),
          "--total and --seconds must be positive, and --seconds less than a day");
    }
    if (!(warmUpSeconds >= 0 && warmUpSeconds <= 3_600)) {
      throw new ParameterException(spec.commandLine(), "--warm-up must be from 0 to 3600 seconds");
    }
  }

  private void check(long value, long min, long max, String option) {
    if (value < min || value > max) {
      throw new ParameterException(
          spec.commandLine(),
          option + " " + value + " is out of range: must be from " + min + " to " + max);
    }
  }
}
