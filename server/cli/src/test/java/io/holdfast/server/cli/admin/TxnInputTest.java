package io.holdfast.server.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.server.cli.TxnCommand;
import io.holdfast.server.input.SavedForm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** The encodings in which {@code txn} reads its standard input. */
@Tag("unit")
class TxnInputTest {
  private static final String TRANSACTION = "mod(\"a\") = \"0\"\n\nput a grün\n";

  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @EnumSource(SavedForm.class)
  void aTransactionIsTheSameHoweverItWasSaved(SavedForm form) throws IOException {
    String sent = run(form.save(TRANSACTION));
    assertTrue(sent.contains("value: \"gr\\303\\274n\""), sent + err);
    assertEquals(run(SavedForm.AS_IT_IS.save(TRANSACTION)), sent);
  }

  @Test
  void anotherEncodingWritesNothing() throws IOException {
    assertFalse(run(TRANSACTION.getBytes(StandardCharsets.ISO_8859_1)).contains("Txn"));
    assertTrue(err.toString().contains("not valid UTF-8; save it as UTF-8"), err::toString);
  }

  /** Returns the requests that the store received. */
  private String run(byte[] input) throws IOException {
    InputStream original = System.in;
    try (ScriptedStore store = new ScriptedStore()) {
      store.answers("Txn", TxnResponse.getDefaultInstance());
      System.setIn(new ByteArrayInputStream(input));
      new CommandLine(new TxnCommand())
          .setErr(new PrintWriter(err, true))
          .execute("--endpoints", store.endpoint(), "--command-timeout=60s");
      return store.asked().toString();
    } finally {
      System.setIn(original);
    }
  }
}
