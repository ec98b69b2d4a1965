package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.pem.PemFile;
import io.holdfast.server.tls.DevelopmentCa;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Runs commands on the folders of {@code holdfast init}, with directories in place of hosts. */
final class FolderFixture {
  private final Path directory;

  FolderFixture(Path directory) {
    this.directory = directory;
  }

  static void contains(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  /** Runs a command in this JVM, on the folder of that name. */
  String holdfast(int exitCode, String folder, String command) {
    String[] words =
        Stream.concat(
                Stream.of(command.split(" ", -1)),
                Stream.of("--directory=" + directory.resolve(folder)))
            .toArray(String[]::new);
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertEquals(
        exitCode,
        CommandLineRunner.commandLine(words).setOut(out).setErr(out).execute(words),
        () -> command + ": " + text);
    return text.toString();
  }

  /** Runs a script, in which {@code $0} is {@code install-member}. */
  String sh(int exitCode, String script) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    String installer =
        Path.of("../../src/main/packaging/install-member").toAbsolutePath().toString();
    ProcessBuilder process = new ProcessBuilder("sh", "-ec", script, installer);
    process.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    int actual =
        process
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start()
            .waitFor();
    assertEquals(exitCode, actual, script + ": " + Files.readString(output));
    return Files.readString(output);
  }

  String install(int exitCode, String source, String host)
      throws IOException, InterruptedException {
    return sh(exitCode, "tar -C %s -cf - . | sh \"$0\" %s".formatted(source, host));
  }

  /** Deletes the files that earlier releases did not write. */
  void makeReleased(String folder) throws IOException, InterruptedException {
    sh(0, "cd %s; rm -f .gitignore */generation */client-port-ca.pem".formatted(folder));
  }

  /** Replaces the pair {@code NAME.pem} and {@code NAME.key}. With 0 days, it has expired. */
  void reissue(String name, String ca, int days) throws IOException {
    KeyFiles pair =
        new KeyFiles(directory.resolve(name + ".pem"), directory.resolve(name + ".key"));
    Files.delete(pair.certificate());
    Files.delete(pair.key());
    DevelopmentCa.in(directory.resolve(ca)).issueToMember(pair, "a", List.of("127.0.0.1"), days);
  }

  /** Signs a certificate again, as a computer would whose clock is ahead. */
  void postpone(String file, String ca, Duration ahead) throws Exception {
    Path path = directory.resolve(file);
    Identity issuer =
        Identity.read(
            new KeyFiles(directory.resolve(ca + "/ca.pem"), directory.resolve(ca + "/ca.key")));
    X509Certificate old = new PemFile("certificate", path).certificates().get(0);
    X509CertificateHolder holder = new JcaX509CertificateHolder(old);
    X509v3CertificateBuilder draft =
        new X509v3CertificateBuilder(
            holder.getIssuer(),
            holder.getSerialNumber(),
            Date.from(Instant.now().plus(ahead)),
            holder.getNotAfter(),
            holder.getSubject(),
            holder.getSubjectPublicKeyInfo());
    for (ASN1ObjectIdentifier id : holder.getExtensions().getExtensionOIDs()) {
      draft.addExtension(holder.getExtension(id));
    }
    ContentSigner signer = new JcaContentSignerBuilder(old.getSigAlgName()).build(issuer.key());
    Files.writeString(
        path,
        DevelopmentCa.pem(new JcaX509CertificateConverter().getCertificate(draft.build(signer))));
  }

  ServerOptions options(String host) {
    return ServerOptionsReader.read(
        FlagValues.of(
            Map.of("config-file", directory.resolve(host).resolve("holdfast.yaml").toString()),
            Map.of()));
  }

  /** Returns what {@code doctor} reports about a member's certificates. */
  String doctor(String host, Weight weight) {
    return new DoctorChecks(options(host))
        .findings().stream()
            .filter(one -> one.weight() == weight && one.subject().equals("certificates"))
            .toList()
            .toString();
  }
}
