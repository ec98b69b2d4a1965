package io.holdfast.driver.internal.credential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates and keys in the forms in which people have them. Needs openssl. */
@Tag("process")
class PemFileTest {
  @TempDir static Path samples;
  @TempDir Path directory;

  @BeforeAll
  static void make() throws IOException, InterruptedException {
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=rsa -keyout rsa.pkcs8 -out rsa.crt");
    openssl("rsa -in rsa.pkcs8 -traditional -out rsa.pkcs1");
    openssl("ecparam -name prime256v1 -genkey -out ec.sec1");
    openssl("req -x509 -key ec.sec1 -subj /CN=ec -out ec.crt");
    openssl("pkcs8 -topk8 -nocrypt -in ec.sec1 -out ec.pkcs8");
    openssl("pkcs8 -topk8 -passout pass:secret -in ec.sec1 -out encrypted.pkcs8");
    openssl("pkcs8 -topk8 -v2 aes-128-cbc -passout pass:secret -in ec.sec1 -out aes128.pkcs8");
    openssl("pkcs8 -topk8 -v1 PBE-SHA1-3DES -passout pass:secret -in ec.sec1 -out des3.pkcs8");
    openssl("pkcs8 -topk8 -scrypt -passout pass:secret -in ec.sec1 -out scrypt.pkcs8");
  }

  private static void openssl(String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("openssl"));
    command.addAll(List.of(arguments.split(" ", -1)));
    Process process =
        new ProcessBuilder(command).directory(samples.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  static Stream<byte[]> savedDifferently() throws IOException {
    String one = Files.readString(samples.resolve("rsa.crt"));
    String two = Files.readString(samples.resolve("ec.crt"));
    String both = "The authorities of the house\n" + one + "\n\n" + two;
    return Stream.of(
        both.getBytes(StandardCharsets.UTF_8),
        (one + two).replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
        ("\ufeff" + one + two).getBytes(StandardCharsets.UTF_8),
        (one + two).getBytes(StandardCharsets.UTF_16),
        (one + two).getBytes(StandardCharsets.UTF_16LE),
        ("# Behörde\n" + one + two).getBytes(StandardCharsets.ISO_8859_1),
        ("\ufeff" + one + two).getBytes(StandardCharsets.UTF_16LE));
  }

  @ParameterizedTest
  @MethodSource("savedDifferently")
  void everyCertificateCounts(byte[] saved) throws IOException, GeneralSecurityException {
    Path file = Files.write(directory.resolve("ca.pem"), saved);
    assertEquals(
        List.of("CN=rsa", "CN=ec"),
        PemFile.read(file).certificates().stream()
            .map(one -> ((X509Certificate) one).getSubjectX500Principal().getName())
            .toList());
  }

  @Test
  void aCertificateMayStandInDer() throws Exception {
    openssl("x509 -in rsa.crt -outform DER -out rsa.der");
    assertEquals(
        PemFile.read(samples.resolve("rsa.crt")).certificates(),
        PemFile.read(samples.resolve("rsa.der")).certificates());
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa.pkcs8", "rsa.pkcs1", "ec.pkcs8", "ec.sec1"})
  void keysComeInSeveralForms(String name) throws IOException, GeneralSecurityException {
    String kind = name.substring(0, name.indexOf('.'));
    PublicKey certified =
        PemFile.read(samples.resolve(kind + ".crt")).certificates().get(0).getPublicKey();
    PublicKey other =
        PemFile.read(samples.resolve(kind.equals("ec") ? "rsa.crt" : "ec.crt"))
            .certificates()
            .get(0)
            .getPublicKey();
    PemFile key = PemFile.read(samples.resolve(name));
    assertTrue(PemFile.belongTogether(key.privateKey(), certified));
    assertTrue(!PemFile.belongTogether(key.privateKey(), other));
  }

  @ParameterizedTest
  @ValueSource(strings = {"encrypted.pkcs8", "aes128.pkcs8", "des3.pkcs8"})
  void decryptsKeys(String name) throws Exception {
    PemFile key = PemFile.read(samples.resolve(name));
    assertEquals(PemFile.read(samples.resolve("ec.pkcs8")).privateKey(), key.privateKey("secret"));
    IOException refused = assertThrows(IOException.class, () -> key.privateKey("s3cret"));
    assertTrue(refused.getMessage().contains("keyPassword is incorrect"), refused.getMessage());
    assertTrue(!refused.getMessage().contains("s3cret"), refused.getMessage());
  }

  @Test
  void saysHowToEncryptWhatItCannotDecrypt() throws IOException {
    PemFile key = PemFile.read(samples.resolve("scrypt.pkcs8"));
    IOException refused = assertThrows(IOException.class, () -> key.privateKey("secret"));
    assertTrue(refused.getMessage().contains("-v2 aes-256-cbc"), refused.getMessage());
  }

  @Test
  void saysWhatIsWrong() throws IOException {
    String certificate = Files.readString(samples.resolve("rsa.crt"));
    Path damaged =
        Files.writeString(
            directory.resolve("damaged"), certificate + certificate.replaceFirst("M[^\n]*\n", ""));
    for (List<String> each :
        List.of(
            List.of(damaged.toString(), "certificate 2"),
            List.of(samples.resolve("rsa.pkcs8").toString(), "no PEM certificate"))) {
      IOException refused =
          assertThrows(IOException.class, () -> PemFile.read(Path.of(each.get(0))).certificates());
      assertTrue(refused.getMessage().contains(each.get(1)), refused.getMessage());
      assertTrue(refused.getMessage().contains(each.get(0)), refused.getMessage());
    }
    IOException encrypted =
        assertThrows(
            IOException.class, () -> PemFile.read(samples.resolve("encrypted.pkcs8")).privateKey());
    assertTrue(encrypted.getMessage().contains("is encrypted"), encrypted.getMessage());
  }
}
