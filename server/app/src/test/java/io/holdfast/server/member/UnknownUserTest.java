package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.transport.PeerSecurity;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member takes no short cut for a name that it does not know. */
@Tag("unit")
@Timeout(60)
class UnknownUserTest {
  @TempDir Path directory;

  private static final class CountedHashings extends MachineEnvironment {
    private final AtomicInteger hashings = new AtomicInteger();

    CountedHashings() {
      super(PeerSecurity.plaintext());
    }

    @Override
    public ExecutorService workers(String name, int threads, int pendingMax) {
      if (!name.endsWith("-passwords")) {
        return super.workers(name, threads, pendingMax);
      }
      return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
        @Override
        protected void beforeExecute(Thread thread, Runnable work) {
          hashings.incrementAndGet();
        }
      };
    }
  }

  @Test
  void everyGuessIsHashedOnce() throws Exception {
    CountedHashings counted = new CountedHashings();
    MemberConfig config =
        MemberConfig.builder("default", directory)
            .auth(new AuthOptions(300, 4, Optional.empty()))
            .build();
    try (Member member = Member.start(config, counted)) {
      await(member.joined());
      await(member.auth().userAdd(Caller.ANONYMOUS, "root", "secret", false));
      await(member.auth().userAdd(Caller.ANONYMOUS, "certified", "", true));
      await(member.auth().userGrantRole(Caller.ANONYMOUS, "root", "root"));
      await(member.auth().enable(Caller.ANONYMOUS));
      for (String name : List.of("unknown", "root", "certified")) {
        counted.hashings.set(0);
        assertThrows(StoreException.class, () -> await(member.auth().authenticate(name, "guess")));
        assertEquals(1, counted.hashings.get(), name);
      }
    }
  }
}
