package io.holdfast.benchmarks.flags;

import dev.openfeature.contrib.providers.flagd.Config;
import dev.openfeature.contrib.providers.flagd.FlagdOptions;
import dev.openfeature.contrib.providers.flagd.FlagdProvider;
import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.FeatureProvider;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import io.holdfast.openfeature.FlagDefinitions;
import io.holdfast.openfeature.HoldfastProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Evaluates a flag with a percentage for changing users, beside flagd's in-process provider. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 4, time = 1)
public class FlagBenchmark {
  private static final String FLAGS =
      """
      {"flags": {"express": {"state": "ENABLED", "variants": {"on": true, "off": false},
        "defaultVariant": "off", "targeting": {"fractional": [["on", 10], ["off", 90]]}}}}
      """;

  @Param({"holdfast", "flagd"})
  public String library;

  private final List<ImmutableContext> users =
      IntStream.range(0, 10_000).mapToObj(user -> new ImmutableContext("user-" + user)).toList();
  private int next;
  private Path file;
  private FeatureProvider provider;
  private Client client;

  @Setup
  public void start() throws IOException {
    file = Files.writeString(Files.createTempFile("flags", ".json"), FLAGS);
    FlagDefinitions definitions = FlagDefinitions.valueOf(FLAGS);
    provider =
        library.equals("holdfast")
            ? new HoldfastProvider(() -> definitions, name -> Optional.empty())
            : new FlagdProvider(
                FlagdOptions.builder()
                    .resolverType(Config.Resolver.FILE)
                    .offlineFlagSourcePath(file.toString())
                    .deadline(30_000)
                    .build());
    OpenFeatureAPI.getInstance().setProviderAndWait(provider);
    client = OpenFeatureAPI.getInstance().getClient();
    long enabled =
        users.stream().filter(user -> client.getBooleanValue("express", false, user)).count();
    if (enabled < 900 || enabled > 1100) {
      throw new IllegalStateException("the flag is on for " + enabled + " of 10,000 users");
    }
  }

  @TearDown
  public void stop() throws IOException {
    OpenFeatureAPI.getInstance().shutdown();
    Files.delete(file);
  }

  private EvaluationContext nextUser() {
    next = (next + 1) % users.size();
    return users.get(next);
  }

  @Benchmark
  public boolean provider() {
    return provider.getBooleanEvaluation("express", false, nextUser()).getValue();
  }

  /** Includes the SDK's hooks and its merging of contexts. */
  @Benchmark
  public boolean client() {
    return client.getBooleanValue("express", false, nextUser());
  }
}
