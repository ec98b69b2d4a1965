package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.standardwebhooks.Webhook;
import io.holdfast.harness.WebhookReceiver;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The steps of {@link JourneyIT} in which a team gets messages. */
record TeamSteps(Journey journey) {
  private static final String CURL = "curl -fsS --cacert cluster/admin/ca.pem ";

  void promoteAndFollowTheLink() throws Exception {
    journey.approveAndStart(journey.propose(Example.QUARKUS, "greeting=formerly"));
    try (WebhookReceiver receiver = new WebhookReceiver()) {
      String secret = subscribe(receiver);
      journey.editor.run(
          """
    holdfast schema secrets config/shop/ times
          printf 'times=3\\ngreeting=promoted\\ndb.password=hunter\\n' > dev.properties
    holdfast import config/shop,dev dev.properties --yes
    holdfast copy config/shop,dev config/shop,prod --draft promotion -m 'Tried in dev'
    """);
      Matcher link =
          Pattern.compile("\"link\":\"([^\"]+)").matcher(receiver.await("needs approval").body());
      assertTrue(link.find());
      journey.visit(
          "promotion",
          Journey.PASSWORD,
          journey.root.run("cat cluster/admin/root-password").strip(),
          link.group(1));
      journey.editor.run(
          "holdfast rollout start promotion; holdfast schema secrets config/shop/ times --remove");
      receiver.await("has completed");
      verifyAndUnsubscribe(receiver, secret);
    }
    String values =
        journey.editor.run(
            CURL
                + "-u erin:"
                + Journey.PASSWORD
                + " 'https://"
                + journey.members.get(0).address()
                + "/api/v1/properties?application=shop&profile=dev&format=env&noSecrets=true'");
    assertTrue(values.contains("GREETING='promoted'\n") && !values.contains("hunter"), values);
  }

  void killTheLeaderDuringChanges() throws Exception {
    try (WebhookReceiver receiver = new WebhookReceiver()) {
      String secret = subscribe(receiver);
      Member leader = journey.members.stream().filter(this::leads).findFirst().orElseThrow();
      Member other = journey.members.get(leader.equals(journey.members.get(0)) ? 1 : 0);
      write(other, 1, 10);
      receiver.await("[\"p1\"]");
      write(other, 11, 50);
      leader.kill();
      write(other, 51, 100);
      IntStream.rangeClosed(1, 100).forEach(number -> receiver.await("[\"p" + number + "\"]"));
      verifyAndUnsubscribe(receiver, secret);
    }
    // Neither needs the member that is down.
    journey.root.run(
        "holdfast application create extra --require-approval prod; holdfast application delete extra --yes");
  }

  private boolean leads(Member member) {
    return journey
        .root
        .run(CURL + "https://" + member.address() + "/metrics")
        .contains("\netcd_server_is_leader 1");
  }

  private void write(Member member, int first, int last) {
    journey.root.run(
        CURL
            + "--retry 60 --retry-delay 1 --retry-all-errors -u root:$(cat cluster/admin/root-password) -X PUT -d hunter"
            + " 'https://%s/api/v1/keys/config/burst/p[%d-%d]'"
                .formatted(member.address(), first, last));
  }

  private String subscribe(WebhookReceiver receiver) {
    return journey
        .root
        .run("echo " + receiver.url() + " | holdfast webhook set chat --url-file -")
        .strip();
  }

  private void verifyAndUnsubscribe(WebhookReceiver receiver, String secret) throws Exception {
    for (WebhookReceiver.Message message : receiver.messages()) {
      new Webhook(secret).verify(message.body(), message.headers());
      assertFalse(message.body().contains("hunter"), message.body());
    }
    journey.root.run("holdfast webhook delete chat");
  }
}
