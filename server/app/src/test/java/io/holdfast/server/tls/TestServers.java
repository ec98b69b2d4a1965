package io.holdfast.server.tls;

import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.pem.PemFile;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** TLS for mock servers. */
public final class TestServers {
  private TestServers() {}

  public static SSLContext presenting(KeyFiles files) throws Exception {
    char[] password = "unused".toCharArray();
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    store.setKeyEntry(
        "api",
        new PemFile("key", files.key()).privateKey(),
        password,
        new PemFile("certificate", files.certificate()).certificates().toArray(Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }
}
