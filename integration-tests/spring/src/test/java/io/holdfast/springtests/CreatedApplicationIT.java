package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.ServiceInstance;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.lock.Locks;
import io.holdfast.harness.Await;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts an application on a secured member with the output of {@code application create}. */
@Tag("process")
@Tag("spring-features")
class CreatedApplicationIT extends WithStore {
  @TempDir Path folder;

  @Test
  void thePrintedLinesWorkOnAnotherMachine() throws IOException, InterruptedException {
    run("holdfast init n1=localhost:" + Ports.consecutive(3));
    Process member =
        new ProcessBuilder(
                Flavor.launcher().toString(),
                "server",
                "--config-file",
                folder.resolve("cluster/n1/holdfast.yaml").toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    try {
      awaitOutput("cat log", "ready to serve");
      String lines =
          run(
              "holdfast application create shop --framework spring --profiles dev,prod+mysql --password-dir 'a, b'");
      assertFalse(lines.contains(folder.toString()), lines);
      Path secrets = Files.move(folder.resolve("a, b"), folder.resolve("other, machine"));
      settings.put("HOLDFAST_SECRETS_DIR", secrets.toString());
      Files.writeString(folder.resolve("more.properties"), "imported=yes");
      String own =
          """
    spring.application.name=own
    spring.config.import=more.properties
    spring.profiles.group.prod=mysql
    #---
    spring.config.activate.on-profile=other
    # The file ends with this comment, and without a line break.""";
      Path file =
          Files.writeString(folder.resolve("application.properties"), own + lines + "later=yes");
      // This test asks for what a deployment has, and leaves no cache behind.
      arguments.addAll(
          List.of(
              "--holdfast.config.report=true",
              "--holdfast.config.publish-schema=true",
              "--holdfast.config.local-cache=false"));
      settings.remove("spring.application.name");
      settings.remove("spring.config.import");
      settings.put("holdfast.config.driver.connectTimeout", "1m");
      settings.put("holdfast.config.driver.requestTimeout", "1m");
      arguments.addAll(
          List.of("--spring.config.location=" + file.toUri(), "--spring.profiles.active=prod"));
      start(Greeter.class);
      assertEquals("own", property("spring.application.name"));
      assertEquals("yes", property("imported"));
      assertEquals("yes", property("later"));

      run("holdfast put config/shop,mysql/greeting ahoy");

      await(() -> bean(Greeter.class).greet().equals("ahoy!"));
      awaitOutput("holdfast get --prefix holdfast/schemas/config/shop/", "times");
      awaitOutput("holdfast get --prefix holdfast/instances/shop/", "@mysql,prod@");
      bean(Locks.class).lock("report").acquire();
      bean(Elections.class).election("sender").campaign("me");
      Election.of(bean(Connection.class), bean(Coordination.class).prefix() + "data/own")
          .withTtl(TIMEOUT)
          .campaign("me");
      assertTrue(
          bean(Services.class)
              .withTtl(TIMEOUT)
              .register("shop", ServiceInstance.of("one", "127.0.0.1", 80))
              .awaitListed(TIMEOUT));
      assertEquals("prod", bean(Coordination.class).profile());
      // The holder has the name that the instance reports.
      String name = ProcessHandle.current().pid() + "@";
      awaitOutput("holdfast get --prefix holdfast/instances/shop/", "\"instance\":\"" + name);
      awaitOutput(
          "holdfast get --prefix holdfast/coordination/config/shop,prod/locks/",
          "instance=" + name.replace("@", "%40"));
      context.close();
      String left = run("holdfast get --prefix holdfast/ --keys-only");
      assertFalse(left.contains("/coordination/") || left.contains("/services/"), left);
    } finally {
      member.destroyForcibly().onExit().join();
    }
  }

  private void awaitOutput(String command, String text) {
    Await.until(() -> run(command).contains(text), TIMEOUT, () -> run(command));
  }

  private String run(String command) {
    Programs.Outcome outcome =
        Programs.run(
            List.of(
                "bash",
                "-ec",
                "cd \"$WORK\"; [ ! -d cluster ] || . cluster/admin/env.sh; " + command),
            Map.of(
                "WORK",
                folder.toString(),
                "PATH",
                Flavor.launcher().getParent() + ":" + System.getenv("PATH"),
                "HOLDFAST_DIAL_TIMEOUT",
                "60s",
                "HOLDFAST_COMMAND_TIMEOUT",
                "60s"),
            TIMEOUT);
    assertEquals(0, outcome.exitCode(), outcome.err());
    return outcome.out();
  }
}
