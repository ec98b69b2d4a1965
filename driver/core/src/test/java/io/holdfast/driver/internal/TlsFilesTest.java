package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.TlsServerCredentials;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.credential.CertificateFile;
import io.holdfast.driver.internal.credential.KeyStoreFile;
import io.holdfast.driver.shared.internal.LiteralSecrets;
import io.holdfast.driver.testing.TestKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys and authorities in stores, and what is said of certificates that are of no use. */
@Tag("process")
class TlsFilesTest {
  @TempDir static Path directory;
  private static TestKeys keys;
  private static FakeMember member;

  /** The member wants to see the certificate {@code client}. */
  @BeforeAll
  static void start() throws Exception {
    keys = new TestKeys(directory);
    keys.make("server", "-ext san=ip:127.0.0.1");
    keys.make("client", "");
    keys.make("stranger", "");
    keys.make("elsewhere", "-ext san=dns:m1.example,dns:m2.example");
    // The Java runtime does not look when authorities themselves expire.
    keys.make("authority", "-ext bc:c");
    keys.make("expired", "");
    keys.keytool("expired", "-certreq -file expired.csr");
    keys.keytool(
        "authority",
        "-gencert -rfc -infile expired.csr -outfile expired.pem -ext san=ip:127.0.0.1"
            + " -startdate -9d -validity 2");
    member =
        FakeMember.start(
            TlsServerCredentials.newBuilder()
                .keyManager(keys.file("server.pem"), keys.file("server.key"))
                .trustManager(keys.file("client.pem"))
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build());
  }

  @AfterAll
  static void stop() throws InterruptedException {
    member.close();
  }

  private static Connection connect(FakeMember to, String password, String files) {
    Properties properties = new Properties();
    properties.setProperty("keyPassword", password);
    return connect(to, properties, files);
  }

  private static Connection connect(FakeMember to, Properties properties, String files) {
    properties.setProperty("requestTimeout", "2s");
    String named = files.replaceAll("=(?=[a-z]+[.])", "=" + directory + "/");
    return Drivers.connect("etcd://" + to.endpoint() + "?tls=verify-full&" + named, properties);
  }

  @ParameterizedTest
  @CsvSource({
    "rootcert=server.pem&cert=client.pem&key=client.key",
    "rootcert=server.p12&cert=client.p12",
    "rootcert=server.jks&cert=client.jks",
    "rootcert=server.jks&key=client.p12",
    "rootcert=server.p12&cert=client.pem&key=client.jks",
  })
  void readsEveryForm(String files) {
    try (Connection connection =
        connect(member, TestKeys.PASSWORD, files + "&requestTimeout=20s")) {
      assertTrue(connection.get("a").isEmpty());
    }
  }

  @Test
  void usesTheReadingOfThePasswordThatOpensTheKey() {
    Properties properties = new Properties();
    properties.setProperty("keyPassword", "expanded");
    properties.setProperty("keyPassword" + LiteralSecrets.SUFFIX, TestKeys.PASSWORD);
    try (Connection connection =
        connect(member, properties, "rootcert=server.p12&cert=client.p12&requestTimeout=20s")) {
      assertTrue(connection.get("a").isEmpty());
    }
  }

  @Test
  void takesUpRenewedStoresAndTheirPasswords() throws IOException {
    Path own = directory.resolve("own.p12");
    Path password =
        Files.writeString(directory.resolve("own.password"), TestKeys.PASSWORD + "\r\n");
    Files.copy(directory.resolve("stranger.p12"), own);
    String files = "rootcert=server.pem&cert=own.p12&keyPasswordFile=own.password";
    try (Connection connection = connect(member, "", files + "&requestTimeout=10s")) {
      assertThrows(HoldfastException.class, () -> connection.get("a"));
      Files.writeString(password, "another");
      Files.write(own, encrypted("client", "another"));
      assertTrue(connection.get("a").isEmpty());
    }
  }

  private static byte[] encrypted(String name, String password) throws IOException {
    try {
      KeyStoreFile file = (KeyStoreFile) CertificateFile.read(directory.resolve(name + ".p12"));
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(
          name,
          file.privateKey(TestKeys.PASSWORD),
          password.toCharArray(),
          file.chain(TestKeys.PASSWORD).toArray(new Certificate[0]));
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      store.store(out, password.toCharArray());
      return out.toByteArray();
    } catch (GeneralSecurityException impossible) {
      throw new IOException(impossible);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          expired   | rootcert=authority.pem  | CN=expired expired on 20
          elsewhere | rootcert=elsewhere.pem | is not valid for 127.0.0.1; it is issued for m1.example, m2.example
          server    | rootcert=client.pem    | CN=server is signed by CN=server, which is not a trusted CA
          """)
  void saysWhatIsWrongWithTheServers(String server, String files, String words) throws Exception {
    try (FakeMember told =
            FakeMember.start(
                TlsServerCredentials.create(
                    keys.file(server + ".pem"), keys.file(server + ".key")));
        Connection connection = connect(told, "", files)) {
      HoldfastException refused = assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertEquals("08001", refused.state());
      assertTrue(refused.getMessage().contains(words), refused.getMessage());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          wr0ng    | cert=client.p12                 | keyPassword is incorrect
          wr0ng    | cert=client.jks                 | keyPassword is incorrect
          ''       | cert=client.p12                 | without keyPassword
          changeit | cert=client.pem&key=server.p12  | does not match the certificate
          changeit | cert=client.pem                 | is missing
          changeit | keyPasswordFile=server.pem      | one of them
          ''       | rootcert=server.p12             | without keyPassword
          """)
  void saysWhatIsWrongWithTheClients(String password, String files, String words) {
    HoldfastException refused =
        assertThrows(HoldfastException.class, () -> connect(member, password, files).close());
    assertEquals("22023", refused.state());
    assertTrue(refused.getMessage().contains(words), refused.getMessage());
    assertFalse(refused.getMessage().contains("wr0ng"), refused.getMessage());
  }
}
