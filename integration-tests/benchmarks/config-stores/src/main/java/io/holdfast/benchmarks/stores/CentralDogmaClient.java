package io.holdfast.benchmarks.stores;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.centraldogma.client.CentralDogma;
import com.linecorp.centraldogma.client.CentralDogmaRepository;
import com.linecorp.centraldogma.client.Watcher;
import com.linecorp.centraldogma.client.armeria.ArmeriaCentralDogmaBuilder;
import com.linecorp.centraldogma.common.Change;
import com.linecorp.centraldogma.common.Query;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** The Java client of Central Dogma. An application's properties are one file. */
final class CentralDogmaClient implements StoreClient {
  private static final String PROJECT = "benchmark";
  private static final String REPOSITORY = "config";

  private final int port;
  private final ClientFactory connections = ClientFactory.builder().build();
  private final CentralDogmaRepository repository;

  private CentralDogmaClient(int port) throws UnknownHostException {
    this.port = port;
    CentralDogma dogma = connect(connections);
    dogma.createProject(PROJECT).join();
    repository = dogma.createRepository(PROJECT, REPOSITORY).join();
  }

  public static void main(String[] arguments) {
    ClientProcess.run(CentralDogmaClient::new);
  }

  private CentralDogma connect(ClientFactory factory) throws UnknownHostException {
    return new ArmeriaCentralDogmaBuilder().healthCheckIntervalMillis(0).host("127.0.0.1", port).clientFactory(factory).build();
  }

  private static String file(String application) {
    return "/" + application + ".properties";
  }

  @Override
  public void create(String application, Map<String, String> properties) {
    Change<String> change = Change.ofTextUpsert(file(application), Documents.format(properties));
    repository.commit("A change", change).push().join();
  }

  @Override
  public Map<String, String> load(String application) {
    return Documents.parse(repository.file(Query.ofText(file(application))).get().join().content());
  }

  @Override
  public void put(String application, String name, Map<String, String> properties) {
    create(application, properties);
  }

  @Override
  public AutoCloseable listen(String application, String name, Consumer<String> listener)
      throws UnknownHostException, InterruptedException {
    ClientFactory own = ClientFactory.builder().build();
    Watcher<String> watcher =
        connect(own)
            .forRepo(PROJECT, REPOSITORY)
            .watcher(Query.ofText(file(application)))
            .delayOnSuccess(Duration.ZERO)
            .start();
    watcher.watch((revision, document) -> listener.accept(Documents.parse(document).get(name)));
    watcher.awaitInitialValue();
    return () -> {
      watcher.close();
      own.close();
    };
  }

  @Override
  public void close() {
    connections.close();
  }
}
