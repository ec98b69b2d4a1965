package io.holdfast.formats.keys;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is recognized as a secret, and what is not. */
@Tag("unit")
class SecretsTest {
  private static Stream<String> words(String text) {
    return Stream.of(text.strip().split("\\s+", -1));
  }

  @Test
  void theUsualNamesAreSecretsAsPropertiesKeysAndEntries() {
    words(
            """
            stripe.key aes.key stripeKey STRIPE_KEY license-key common.key escrow.key jwt.key[0]
            redis.auth basic-auth app.salt hashSalt app.pepper sentry.dsn SENTRY_DSN ssl.passphrase
            vpn.psk db.pw cookie.hmac slack.webhook slack.webhook-url db.pass\u200bword
            db.sec\u00adret stripe.key\u00a0 jwt.keys[0] aes.key.base64 aesKeyHex
            """)
        .forEach(
            name -> {
              assertTrue(Secrets.isName(name), name);
              assertTrue(Secrets.isName(name.replace('.', '/')), name);
              assertTrue(Secrets.isIn("a=1\n" + name + "=x\nb=2"), name);
              assertTrue(Secrets.isIn("{\"" + name + "\": \"x\"}"), name);
            });
  }

  @Test
  void similarNamesAreNot() {
    words(
            """
            key mykey cache.key user-cache-key partitionKey routing-key jwt.public.key hot-key
            kafka.key.serializer key-prefix ssl.key-store chaos.monkey mail.smtp.auth
            ssl.client-auth auth.enabled oauth author salt.length webhook.timeout shutdown-hook
            cache.keys[0] jwt.public.key.pem
            """)
        .forEach(
            name -> {
              assertFalse(Secrets.isName(name), name);
              assertFalse(Secrets.isName(SpringNames.uniform(name)), name);
              assertFalse(Secrets.isIn("a=1\n" + name + "=x\nb=2"), name);
            });
    assertFalse(Secrets.isIn("auth:\n  enabled: true\n"));
    assertFalse(Secrets.isIn("a: 1\norder: by-key\n"));
    assertTrue(Secrets.isIn("aes:\n  key: 0123456789abcdef\n"));
  }

  /** Each has a secret, and a part that stays visible. */
  private static final List<String> FORMS =
      List.of(
          "{\"user\": \"visible\", \"password\": \"hunter\"}",
          "visible?token=hunter",
          "jdbc:oracle:thin:app/hunter@visible",
          "app:hunter@visible",
          "amqp://app:hun ter/hunter@visible",
          "visible=1\npassword hunter",
          "a.secret=one\\\nhunter\nvisible=1",
          "tokens:\n- hunter\n- hunter\nvisible: 1",
          "env:\n  - name: DB_PASSWORD\n    value: hunter\n  - name: visible",
          "{\n\"credentials\": {\n\"a\": \"hunter\",\n\"b\": \"hunter\"\n},\n\"visible\": 1\n}",
          "API_KEY=\"one\nhunter\nhunter\"\nvisible=1",
          "-----BEGIN PRIVATE KEY-----\nhunter\nhunter\n-----END PRIVATE KEY-----\nvisible",
          "password: hunter\r\nvisible: 1\r\n",
          "\u0130\u0130\u0130 visible password=hunter",
          "visible=1\ndb.pass\u200bword=hunter",
          "<visible>\n<password>hunter</password>\n</a>",
          "<visible><db:Password>hunter</db:Password></visible>",
          "<visible>\n<dsn>\nhunter\n</dsn>\n</a>",
          "<visible><entry key=\"db.pw\"><![CDATA[hunter]]></entry></visible>",
          "{\"kty\":\"RSA\",\"n\":\"visible\",\"d\":\"hunter\",\"p\":\"hunter\"}",
          "{\n\"k\": \"hunter\",\n\"kid\": \"visible\",\n\"kty\": \"oct\"\n}",
          "visible: Basic dTpodW50ZXI= hunter",
          "visible --password hunter --port 1",
          "<visible><name>fs.password</name><value>hunter</value></visible>",
          "<visible>\n  <name>fs.password</name>\n  <value>hunter</value>\n</a>",
          "<visible><name>fs.password</name><value><![CDATA[hunter]]></value></visible>",
          "curl -su visible:hunter https://a.example",
          "curl -uvisible:hunter https://a.example",
          "curl --proxy-user visible:hunter https://a.example",
          "curl -s -u visible:hunter https://a.example",
          "[\"visible\", \"--api-key\", \"hunter\"]",
          "Server=visible;Pass=hunter",
          "visible:\n  pass: hunter");

  @Test
  void onlyTheSecretPartOfATextIsMasked() {
    for (String text : FORMS) {
      assertTrue(Secrets.isIn(text), text);
      StringBuilder shown = new StringBuilder(text);
      new SecretLines(text)
          .spans()
          .forEach(one -> shown.replace(one.from(), one.to(), "*".repeat(one.to() - one.from())));
      assertTrue(shown.indexOf("hunter") < 0 && shown.indexOf("visible") >= 0, shown::toString);
    }
  }

  @Test
  void switchesAndSimilarFormsAreNoSecrets() {
    Stream.of(
            "the token is optional",
            "mailto:a@example.org",
            "Basic plan",
            "curl https://a.example && docker run -u 1000:1000 image",
            "docker run -u 1000:1000 image",
            "<name>fs.size</name><value>1</value>",
            "basic settings",
            "run --password --verbose",
            "run --use-token true",
            "bypass=cache;compass=north",
            "<password/><b>text</b>",
            "<use-password>false</use-password>",
            "{\"kty\":\"RSA\",\"n\":\"abc\",\"e\":\"AQAB\"}",
            "{\"password-reset\": true}",
            "a=1\nfeatures.password-reset=false\n")
        .forEach(value -> assertFalse(Secrets.isIn(value), value));
    assertTrue(Secrets.isIn("password=true love"));
    assertFalse(Secrets.isKey("password-reset", Stream.of("true", "False")));
    assertTrue(Secrets.isKey("password-reset", Stream.of("true", "1234")));
  }

  @Test
  void urlsWithTokensAndWellKnownTokensAreSecrets() {
    String token = "a1b2c3d4e5f6g7h8i9";
    Stream.of(
            "https://hooks.slack.com/services/T0/B0/x",
            "https://discord.com/api/webhooks/12/" + token,
            "https://chat.example.org:8065/hooks/" + token,
            "https://acme.webhook.office.com/webhookb2/0a1b2c3d-0000-1111-2222-333344445555@x",
            "https://api.telegram.org/bot12:x/send",
            "https://files.example.org/a?sv=1&sig=" + token,
            "https://maps.example.org/?key=" + token,
            "https://" + token + "@errors.example.org/1",
            "redis://:x@cache:6379",
            "sk_" + "live_" + token,
            "eyJ" + token + ".eyJ" + token + ".x")
        .forEach(value -> assertTrue(Secrets.isIn(value), value));
    Stream.of(
            "https://example.org/webhooks/order-confirmations",
            "https://example.org/orders/" + token,
            "https://example.org/?code=DE&key=name",
            "jdbc:postgresql://db:5432/shop",
            token)
        .forEach(value -> assertFalse(Secrets.isIn(value), value));
  }
}
