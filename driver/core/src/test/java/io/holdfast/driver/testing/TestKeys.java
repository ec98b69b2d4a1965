package io.holdfast.driver.testing;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Keys and certificates for the occasion, made by the JDK's own keytool in a folder. */
public final class TestKeys {
  /** The password of every store. */
  public static final String PASSWORD = "changeit";

  private final Path directory;

  /** Makes keys in this folder. */
  public TestKeys(Path directory) {
    this.directory = directory;
  }

  /** One of the files made. */
  public File file(String name) {
    return directory.resolve(name).toFile();
  }

  /**
   * Makes {@code name.p12}, {@code name.jks}, {@code name.pem} and {@code name.key}.
   *
   * @param options of {@code keytool -genkeypair}, separated by spaces
   */
  public void make(String name, String options)
      throws IOException, InterruptedException, GeneralSecurityException {
    keytool(name, "-genkeypair -keyalg EC -dname CN=" + name + " " + options);
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(directory.resolve(name + ".p12"))) {
      store.load(in, PASSWORD.toCharArray());
    }
    Key key = store.getKey(name, PASSWORD.toCharArray());
    writePem(name + ".pem", "CERTIFICATE", store.getCertificate(name).getEncoded());
    writePem(name + ".key", "PRIVATE KEY", key.getEncoded());
    KeyStore older = KeyStore.getInstance("JKS");
    older.load(null, null);
    older.setKeyEntry(
        name, key, PASSWORD.toCharArray(), new Certificate[] {store.getCertificate(name)});
    try (OutputStream out = Files.newOutputStream(directory.resolve(name + ".jks"))) {
      older.store(out, PASSWORD.toCharArray());
    }
  }

  /** Runs {@code keytool} on the store {@code name.p12}, with the folder as its own. */
  public void keytool(String name, String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
    command.addAll(Arrays.asList(arguments.strip().split(" +", -1)));
    command.addAll(List.of("-alias", name, "-keystore", name + ".p12"));
    command.addAll(List.of("-storetype", "PKCS12", "-storepass", PASSWORD));
    Process keytool =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!keytool.waitFor(60, TimeUnit.SECONDS) || keytool.exitValue() != 0) {
      throw new IOException(output);
    }
  }

  private void writePem(String name, String kind, byte[] content) throws IOException {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    Files.writeString(
        directory.resolve(name),
        "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n");
  }
}
