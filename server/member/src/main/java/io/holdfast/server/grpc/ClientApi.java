package io.holdfast.server.grpc;

import com.google.common.collect.Iterables;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.holdfast.server.grpc.lease.RenewalBatches;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.grpc.memory.MemoryGate;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.ops.RpcMetrics;
import io.holdfast.server.ops.SlowWork;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.ClusterService;
import io.holdfast.server.service.ElectionService;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.HealthFacts;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.LeaseService;
import io.holdfast.server.service.LockService;
import io.holdfast.server.service.MaintenanceService;
import io.holdfast.server.service.RequestObserver;
import io.holdfast.server.service.WatchService;
import io.quarkus.grpc.reflection.service.ReflectionServiceV1;
import io.quarkus.grpc.reflection.service.ReflectionServiceV1alpha;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * All services of the client API, behind their interceptors: once for the client port, and once
 * more inside the process, for the JSON gateway.
 */
public final class ClientApi implements AutoCloseable {
  /** With the value {@code true}, asks to apply a write even if it violates a schema. */
  public static final Metadata.Key<String> OVERRIDE_SCHEMA =
      Metadata.Key.of("holdfast-override-schema", Metadata.ASCII_STRING_MARSHALLER);

  /** With the value {@code true}, asks to apply a write without the approval that it requires. */
  public static final Metadata.Key<String> EMERGENCY =
      Metadata.Key.of("holdfast-emergency", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The use cases that the API offers.
   *
   * @param health asked often; must not block
   */
  public record UseCases(
      KeyValueService keyValues,
      LeaseService leases,
      WatchService watches,
      ClusterService cluster,
      MaintenanceService maintenance,
      LockService locks,
      ElectionService elections,
      AuthService auth,
      Extensions extensions,
      Supplier<HealthFacts> health) {}

  /**
   * @param requestBytesMax the largest request; responses that may be cut into parts are cut at it
   * @param electionTimeoutMillis how often to look whether a leader is still known
   * @param memory what requests, responses and events reserve their memory from
   */
  public record Options(int requestBytesMax, long electionTimeoutMillis, MemoryBudget memory) {
    /** Memory is not limited. */
    public Options(int requestBytesMax, long electionTimeoutMillis) {
      this(requestBytesMax, electionTimeoutMillis, MemoryBudget.unlimited());
    }
  }

  private static final long HANDLERS_MILLIS_MAX = 100;

  private final LongCalls longCalls = new LongCalls();
  private final LeaderGate leaderGate;
  private final HealthGrpcService health;
  private final List<ServerServiceDefinition> services;
  private final CallMetrics calls;
  private final MemoryBudget memory;
  private final Server inProcess;
  private final ManagedChannel channel;

  public ClientApi(UseCases useCases, Options options) {
    this(useCases, options, new RpcMetrics(), SlowWork.unlimited());
  }

  /**
   * @param metrics where calls are counted, those of the JSON gateway included
   * @param slow told of unary calls
   */
  public ClientApi(UseCases useCases, Options options, RpcMetrics metrics, SlowWork slow) {
    leaderGate =
        new LeaderGate(
            () -> useCases.health().get().hasLeader(), options.electionTimeoutMillis(), longCalls);
    LearnerGate learnerGate =
        new LearnerGate(useCases.cluster()::isLearner, useCases.cluster()::isReadOnly);
    health = new HealthGrpcService(useCases.health());
    List<ServerServiceDefinition> gated = new ArrayList<>();
    memory = options.memory();
    MemoryGate memoryGate = new MemoryGate(LongCalls::mayWait, Rpc::mayWrite);
    ApiVersionGate apiVersionGate = new ApiVersionGate();
    boolean audited = useCases.extensions().find(RequestObserver.class).isPresent();
    List<ServerInterceptor> outermost = useCases.extensions().all(ServerInterceptor.class);
    List<BindableService> ofFeatures = useCases.extensions().all(BindableService.class);
    for (BindableService service : Iterables.concat(services(useCases, options), ofFeatures)) {
      AuthGate authGate = authGate(service, useCases.auth(), audited);
      ServerServiceDefinition readable = ReadableRequests.of(service.bindService());
      if (service instanceof MaintenanceGrpcService) {
        readable = ServerInterceptors.intercept(readable, new SnapshotForms());
      } else if (service instanceof ClusterGrpcService) {
        readable = ServerInterceptors.intercept(readable, ClusterGrpcService::noteReadOnly);
      } else if (service instanceof LeaseGrpcService) {
        readable = ServerInterceptors.intercept(readable, RenewalBatches::noteDelay);
      }
      ServerServiceDefinition open =
          ServerInterceptors.intercept(
              readable, authGate, leaderGate, apiVersionGate, learnerGate, longCalls, memoryGate);
      gated.add(ServerInterceptors.intercept(open, outermost));
    }
    services = new ArrayList<>(gated);
    services.add(ServerInterceptors.intercept(health, longCalls, memoryGate));
    List<ServerServiceDefinition> reflected = List.copyOf(services);
    services.add(ServerInterceptors.intercept(new ReflectionServiceV1(reflected), memoryGate));
    services.add(ServerInterceptors.intercept(new ReflectionServiceV1alpha(reflected), memoryGate));

    String name = InProcessServerBuilder.generateName();
    calls = new CallMetrics(services, metrics, slow);
    inProcess =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addServices(gated)
            .addStreamTracerFactory(calls)
            .addStreamTracerFactory(CallMemory.tracers(options::memory))
            .build();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    try {
      inProcess.start();
    } catch (IOException e) {
      throw new UncheckedIOException("the in-process server did not start", e);
    }
    // Connects now, while there is a thread to be had for it: a channel that got none stays broken.
    channel.getState(true);
  }

  /** Without a token, too, the recipes answer as clients of their own server would. */
  private static AuthGate authGate(BindableService service, AuthService auth, boolean audited) {
    boolean recipe = service instanceof LockGrpcService || service instanceof ElectionGrpcService;
    return new AuthGate(auth, audited, recipe ? Failures::ofRecipe : Failures::of);
  }

  private List<BindableService> services(UseCases useCases, Options options) {
    return List.of(
        WriteHeaders.around(
            new KvGrpcService(useCases.keyValues(), options.requestBytesMax(), options.memory())),
        new WatchGrpcService(useCases.watches(), options.requestBytesMax(), options.memory()),
        new LeaseGrpcService(useCases.leases()),
        new ClusterGrpcService(useCases.cluster()),
        new MaintenanceGrpcService(useCases.maintenance()),
        new AuthGrpcService(useCases.auth()),
        new RolesGrpcService(useCases.auth()),
        new LockGrpcService(useCases.locks()),
        new ElectionGrpcService(useCases.elections()));
  }

  /** Whether a call may wait for others without an end. */
  public static boolean mayWait(MethodDescriptor<?, ?> method) {
    return LongCalls.mayWait(method);
  }

  /** For the client port. */
  public List<ServerServiceDefinition> services() {
    return List.copyOf(services);
  }

  public MemoryBudget memory() {
    return memory;
  }

  /** Counts the calls of whatever server offers the services. */
  public CallMetrics calls() {
    return calls;
  }

  /**
   * A channel to the same services inside the process. Calls run on the caller's thread up to the
   * use case; answers come on the thread that completes it.
   */
  public ManagedChannel channel() {
    return channel;
  }

  /**
   * Ends the streams, and the calls that wait for a lock or to be elected: their clients go on at
   * another member. Other calls are served as before.
   */
  public void endLongCalls() throws InterruptedException {
    longCalls.endAll(HANDLERS_MILLIS_MAX);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    inProcess.shutdownNow();
    leaderGate.close();
    health.close();
  }
}
