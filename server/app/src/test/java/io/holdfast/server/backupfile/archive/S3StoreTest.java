package io.holdfast.server.backupfile.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.holdfast.server.disk.NoSpaceException;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.input.SavedForm;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.tls.TestServers;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a bucket with Object Lock and an STS, both mocked on loopback. */
@Tag("unit")
class S3StoreTest {
  private static final String SESSION =
      """
      <?xml version="1.0" encoding="UTF-8"?>
      <AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
        <AssumeRoleWithWebIdentityResult>
          <Audience>sts.amazonaws.com</Audience>
          <Credentials>
            <SessionToken>hidden-session-%1$d</SessionToken>
            <SecretAccessKey>hidden-key</SecretAccessKey>
            <Expiration>%2$s</Expiration>
            <AccessKeyId>ASIA%1$d</AccessKeyId>
          </Credentials>
        </AssumeRoleWithWebIdentityResult>
      </AssumeRoleWithWebIdentityResponse>
      """;

  @TempDir Path directory;
  private final List<String> exchanges = new CopyOnWriteArrayList<>();
  private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private volatile Headers lastPut;
  private volatile int stsStatus = 200;
  private volatile String stsBody = SESSION;
  private volatile String revoked = "none";
  private HttpServer server;
  private String url;
  private Path token;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/bucket", this::bucket);
    server.createContext("/", this::sts);
    server.start();
    url = "http://127.0.0.1:" + server.getAddress().getPort();
    token = Files.writeString(directory.resolve("token"), "hidden.first+\n");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void bucket(HttpExchange call) throws IOException {
    call.getRequestBody().readAllBytes();
    lastPut = call.getRequestHeaders();
    if (revoked.equals(lastPut.getFirst("x-amz-security-token"))) {
      respond(call, 400, "<Error><Code>ExpiredToken</Code></Error>");
    } else if (call.getRequestMethod().equals("GET")) {
      boolean isLast = call.getRequestURI().getQuery().contains("continuation-token");
      respond(
          call,
          200,
          "<ListBucketResult><Contents><Key>chain/a</Key><Size>3000000000</Size></Contents>"
              + (isLast ? "" : "<NextContinuationToken>n</NextContinuationToken>")
              + "</ListBucketResult>");
    } else if (!lastPut.containsKey("Content-MD5")) {
      respond(call, 400, "<Error><Code>InvalidRequest</Code></Error>");
    } else {
      respond(call, 200, "");
    }
  }

  private void sts(HttpExchange call) throws IOException {
    exchanges.add(new String(call.getRequestBody().readAllBytes(), UTF_8));
    call.getResponseHeaders().add("Location", url + "/elsewhere");
    respond(call, stsStatus, stsBody.formatted(exchanges.size(), now.plus(Duration.ofHours(1))));
  }

  private static void respond(HttpExchange call, int status, String body) throws IOException {
    call.sendResponseHeaders(status, 0);
    call.getResponseBody().write(body.getBytes(UTF_8));
    call.close();
  }

  private S3Store open(S3Login.Flags login) throws IOException {
    S3Store store =
        new S3Store(
            (ArchivePlace.Bucket) ArchivePlace.of("s3://bucket", url, "r", "", login), () -> now);
    store.checkFiles();
    return store;
  }

  private S3Store withWebIdentity() throws IOException {
    return open(new S3Login.Flags("", token.toString(), "arn:aws:iam::1:role/a", url));
  }

  /** Returns the session token of the request. */
  private String putAfter(int minutes, S3Store store) throws IOException {
    now = now.plus(Duration.ofMinutes(minutes));
    store.put("chain", "piece", "abc".getBytes(UTF_8));
    return lastPut.getFirst("x-amz-security-token");
  }

  @Test
  void theSizeOfAChainCoversAllPagesOfItsListing() throws IOException {
    assertEquals(6_000_000_000L, withWebIdentity().sizeBytes("chain"));
  }

  @Test
  void anUploadHasASignedChecksum() throws IOException {
    Path keys =
        Files.writeString(directory.resolve("f"), "aws_access_key_id=a\naws_secret_access_key=b");
    assertNull(putAfter(0, open(new S3Login.Flags(keys.toString(), "", "", ""))));
    // The digest of "abc" in RFC 1321.
    assertEquals("kAFQmDzST7DWlj99KOF/cg==", lastPut.getFirst("Content-MD5"));
    assertTrue(lastPut.getFirst("Authorization").contains("content-md5;"));
    assertEquals(List.of(), exchanges);
  }

  @Test
  void credentialsAreRenewedAtHalfTimeWithTheRotatedToken() throws IOException {
    S3Store store = withWebIdentity();
    assertEquals(List.of(), exchanges);
    assertEquals("hidden-session-1", putAfter(0, store));
    assertEquals(
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=holdfast"
            + "&RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Fa&WebIdentityToken=hidden.first%2B",
        exchanges.get(0));
    Files.writeString(token, "hidden.second");
    assertEquals("hidden-session-1", putAfter(29, store));
    assertEquals("hidden-session-2", putAfter(1, store));
    assertTrue(lastPut.getFirst("Authorization").contains("Credential=ASIA2/"));
    assertTrue(exchanges.get(1).endsWith("=hidden.second"));
  }

  @Test
  void credentialsOutlastAnOutageOfStsUntilTheyExpire() throws IOException {
    S3Store store = withWebIdentity();
    putAfter(0, store);
    stsStatus = 503;
    assertEquals("hidden-session-1", putAfter(59, store));
    assertEquals("hidden-session-1", putAfter(0, store));
    assertEquals(2, exchanges.size());
    assertThrows(IOException.class, () -> putAfter(1, store));
    stsStatus = 200;
    assertEquals("hidden-session-4", putAfter(0, store));
  }

  @Test
  void rejectedCredentialsAreReplaced() throws IOException {
    S3Store store = withWebIdentity();
    revoked = putAfter(0, store);
    assertThrows(IOException.class, () -> putAfter(0, store));
    assertEquals("hidden-session-2", putAfter(0, store));
  }

  @ParameterizedTest
  @CsvSource({
    "403,<Error><Code>AccessDenied</Code><Message>hidden</Message></Error>,403 AccessDenied: check",
    "307,hidden,returned 307",
    "200,hidden,not return a valid STS response",
    "200,'',not return a valid STS response",
    "200,<a><hidden></a>,not return a valid STS response",
    "200,<a><b>hidden</b></a>,not return a valid STS response"
  })
  void aFailedExchangeNamesTheCauseAndNoSecret(int status, String body, String cause)
      throws IOException {
    stsStatus = status;
    stsBody = body;
    S3Store store = withWebIdentity();
    IOException failure = assertThrows(IOException.class, () -> putAfter(0, store));
    assertTrue(failure.getMessage().contains(cause), failure.getMessage());
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    assertFalse(trace.toString().contains("hidden"), trace.toString());
    assertEquals(1, exchanges.size());
  }

  @ParameterizedTest
  @CsvSource({
    "507,Other,true",
    "403,QuotaExceeded,true",
    "400,XMinioAdminBucketQuotaExceeded,true",
    "403,AccessDenied,false",
    "400,RequestQuotaExceeded,false"
  })
  void aFullBucketIsToldFromOtherFailures(int status, String code, boolean isFull)
      throws IOException {
    server.createContext(
        "/bucket/chain", call -> respond(call, status, "<Error><Code>" + code + "</Code></Error>"));
    S3Store store = withWebIdentity();
    assertEquals(
        isFull,
        assertThrows(IOException.class, () -> putAfter(0, store)) instanceof NoSpaceException);
  }

  @Test
  void aPrivateCaIsTrustedAndCanBeReplaced() throws Exception {
    TestAuthority ca = new TestAuthority(directory, "storage");
    HttpsServer secure =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    secure.setHttpsConfigurator(
        new HttpsConfigurator(TestServers.presenting(ca.issue("s3", "s3", "127.0.0.1"))));
    secure.createContext("/bucket", this::bucket);
    secure.start();
    try {
      Path trusted = new TestAuthority(directory, "other").authorityFile();
      ArchiveStore store =
          ArchivePlace.of(
                  "s3://bucket",
                  "https://127.0.0.1:" + secure.getAddress().getPort(),
                  "r",
                  trusted.toString(),
                  new S3Login.Flags("", token.toString(), "arn:r", url))
              .open(new RealDisk());
      String refusal =
          assertThrows(IOException.class, () -> store.put("chain", "piece", new byte[1]))
              .getMessage();
      assertTrue(refusal.contains("--archive-s3-ca-file"), refusal);
      assertNull(lastPut);
      Files.copy(ca.authorityFile(), trusted, StandardCopyOption.REPLACE_EXISTING);
      store.put("chain", "piece", new byte[1]);
      assertNotNull(lastPut);
    } finally {
      secure.stop(0);
    }
  }

  @Test
  void credentialsAreReadHoweverTheyWereSavedOrRefusedWithTheCause() throws IOException {
    Files.write(token, SavedForm.UTF_16_OF_WINDOWS.save("hidden.first\n"));
    assertEquals(6_000_000_000L, withWebIdentity().sizeBytes("chain"));

    String profile = "# für Backups\naws_access_key_id=id\naws_secret_access_key=secret\n";
    CredentialsFile credentials = new CredentialsFile(token);
    for (SavedForm form : SavedForm.values()) {
      Files.write(token, form.save(profile));
      assertEquals("secret", credentials.current().secretKey(), form.name());
    }
    Files.writeString(token, profile, StandardCharsets.ISO_8859_1);
    String refusal = assertThrows(IOException.class, credentials::current).getMessage();
    assertTrue(refusal.contains("not UTF-8 at line 1; save it as UTF-8"), refusal);
  }

  @Test
  void anUnusableTokenFileIsReportedAtOnce() throws IOException {
    Files.writeString(token, "\n");
    assertTrue(
        assertThrows(IOException.class, this::withWebIdentity)
            .getMessage()
            .contains("only a token"));
    Files.delete(token);
    assertTrue(
        assertThrows(IOException.class, this::withWebIdentity)
            .getMessage()
            .contains("cannot be read"));
  }
}
