package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.holdfast.driver.Connection;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.WriteChain;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.node.RaftNode;
import io.holdfast.server.raft.message.ForwardPropose;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Every write passes the chain of write checks. */
@Tag("unit")
@Timeout(300)
class WriteChainTest {
  @Test
  void theChainIsTheOnlyWayIntoTheLog() throws IOException {
    JavaClasses server = classesThatName(Pattern.compile("RaftNode|WriteChain|ForwardPropose"));

    assertEquals(Set.of("CommandPath.append"), users(server, RaftNode.class, "propose"));
    // The constructor makes it the end of the member's one chain.
    assertEquals(Set.of("CommandPath.<init>"), users(server, CommandPath.class, "append"));
    assertEquals(Set.of("CommandPath.<init>"), users(server, WriteChain.class, "<init>"));
    // A peer forwards what has passed its own chain.
    assertEquals(
        Set.of("MessageReader.readForward"), users(server, ForwardPropose.class, "<init>"));
    // A membership change is an entry of Raft itself, and carries no keys.
    assertEquals(Set.of("Attempt.run"), users(server, RaftNode.class, "changeConfig"));
  }

  /** Importing all of the server's classes would take many times as long. */
  private static JavaClasses classesThatName(Pattern names) throws IOException {
    List<Path> found = new ArrayList<>();
    for (String module : List.of("member", "configuration", "app")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "target/classes"))) {
        for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
          if (names.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).find()) {
            found.add(file);
          }
        }
      }
    }
    return new ClassFileImporter().importPaths(found);
  }

  /** The methods outside Raft that call a method or take a reference to it. */
  private static Set<String> users(JavaClasses all, Class<?> owner, String method) {
    return all.stream()
        .flatMap(type -> type.getAccessesFromSelf().stream())
        .filter(access -> access.getTargetOwner().isEquivalentTo(owner))
        .filter(access -> access.getName().equals(method))
        .filter(access -> !access.getOriginOwner().getPackageName().matches(".*\\.(raft|node)"))
        .map(access -> access.getOriginOwner().getSimpleName() + "." + access.getOrigin().getName())
        .collect(Collectors.toSet());
  }

  @Test
  void keysCannotBeWrittenAsMaintenance() {
    Requester cluster = Requester.of(Caller.CLUSTER, Exemption.MAINTENANCE);
    Command put = Command.Put.of(Key.of("a"), bytes("1"));

    assertThrows(IllegalArgumentException.class, () -> new WriteRequest(cluster, put));
  }

  @Test
  void aRegisteredCheckAppliesToEveryOrigin(@TempDir Path directory) throws Exception {
    try (SchemaStore store = new SchemaStore(directory);
        Connection exempt = store.connect("", "&overrideSchema=true&emergency=true")) {
      Rollouts rollouts = Administration.of(store.connection()).rollouts();
      ClientApi.UseCases useCases = store.member().served().useCases();
      List<KeyChange> changes = List.of(KeyChange.put("frozen/a", "1"));

      assertRefused(() -> store.put("frozen/a", "1"));
      assertRefused(() -> exempt.put("frozen/a", "1"));
      assertRefused(() -> store.connection().txn(TxnRequest.of(PutRequest.of("frozen/a", "1"))));
      assertRefused(() -> rollouts.apply(changes));
      assertRefused(() -> rollouts.create(Draft.of("a", "frozen/", "", changes.get(0))));
      assertRefused(() -> await(useCases.locks().lock(bytes("frozen"), 0).answer()));
      assertEquals(2, store.connection().put("other/a", "1").revision());

      List<KeyChange> many = new ArrayList<>();
      for (int number = 0; number < 1_000; number++) {
        many.add(KeyChange.put((number % 400 == 7 ? "frozen/" : "other/") + number, "1"));
      }
      assertEquals(
          Stream.of("frozen/7", "frozen/407", "frozen/807")
              .map(
                  key ->
                      new Preview.Finding(
                          Preview.Kind.RESERVED_KEY,
                          true,
                          0,
                          key,
                          "",
                          "frozen/ takes no new values"))
              .toList(),
          Administration.of(exempt)
              .previews()
              .preview(List.of(many), Preview.Options.DEFAULT)
              .findings());
    }
  }

  private static void assertRefused(Executable write) {
    String message = assertThrows(RuntimeException.class, write).getMessage();
    assertTrue(message.contains("frozen/ takes no new values"), message);
  }

  @Test
  void theGuideShowsThisCheck() throws Exception {
    String source =
        Files.readString(Path.of("src/test/java/io/holdfast/server/member/FrozenKeys.java"));

    assertTrue(
        Files.readString(Path.of("../../CONTRIBUTING.md"))
            .contains(source.substring(source.indexOf("public final class"))));
  }
}
