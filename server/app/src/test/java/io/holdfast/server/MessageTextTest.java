package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages may change, so code decides by types and reasons, and does not search or edit them. */
@Tag("unit")
class MessageTextTest {
  /** The classes that get nothing but text. */
  private static final Set<String> BOUNDARIES =
      Set.of(
          // The protocols identify errors by their text. StoreException.decode is the server's
          // table.
          "Failure",
          "MemberResponse",
          "PeerCalls",
          // The operating system and the JDK have no types for these errors.
          "TlsFailure",
          "NoSpaceException",
          "Output",
          "PeerServer",
          "ThreadLimit",
          // Nor have gRPC, protobuf, Jackson and SnakeYAML.
          "CallMetrics",
          "PeerLink",
          "ReadableRequests",
          "MergePatch",
          "YamlParser",
          // They reword or mask the messages of a validator, of picocli and of converters.
          "JsonSchemaRule",
          "WrongCommandLine",
          "TargetFailures",
          // They skip a warning that equals an earlier one.
          "ConnectionCalls",
          "MemberDiscovery",
          // The rollouts of earlier releases have their reasons only as text.
          "EarlierRecords");

  private static final String MESSAGE =
      "(?:\\b(?:get(?:Original|Localized)?Message|getDescription|getCancelReason|remedy|summary)\\(\\)"
          + "|\\bEtcdError\\.\\w+\\.text\\(\\))";
  private static final String OPERATION =
      "\\s*\\.(?:contains|startsWith|endsWith|equals|equalsIgnoreCase|indexOf|matches|matcher"
          + "|replace|replaceFirst|replaceAll|split|substring)\\(";
  private static final Pattern VARIABLE =
      Pattern.compile("\\b(?:String|var) (\\w+) =[^;]*?" + MESSAGE);

  @Test
  void onlyTheBoundariesReadTheTextOfAMessage() throws IOException {
    Set<String> found = new TreeSet<>();
    for (Path file : SourceFilesTest.SOURCES) {
      if (readsMessage(Files.readString(file))) {
        found.add(file.getFileName().toString().replace(".java", ""));
      }
    }
    assertTrue(found.contains("Failure"), "the search finds nothing");
    found.removeAll(BOUNDARIES);
    assertEquals(Set.of(), found, "use HoldfastException.reason() or StoreException.error()");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "if (failed.getMessage()\n.contains(\"quota\")) {}",
        "String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).startsWith(\"no\");",
        "String text = e == null ? \"\" : e.remedy(); return text.replace(\"a\", \"b\");",
        "told.startsWith(EtcdError.RESERVED_KEY.text());",
        "OFF.equals(refused.getStatus().getDescription());",
      })
  void theSearchFinds(String code) {
    assertTrue(readsMessage(code));
  }

  @Test
  void aMessageMayBePassedOn() {
    assertFalse(readsMessage("String text = e.getMessage(); log(text, key.replace('/', '.'));"));
  }

  private static boolean readsMessage(String source) {
    if (isOperand(MESSAGE, source)) {
      return true;
    }
    Matcher variable = VARIABLE.matcher(source);
    while (variable.find()) {
      // Formatted code ends a method with this.
      int end = source.indexOf("\n  }\n", variable.end());
      String scope = source.substring(variable.end(), end < 0 ? source.length() : end);
      if (isOperand("\\b" + variable.group(1) + "\\b(?!\\()", scope)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isOperand(String text, String source) {
    String receiver = text + "(?:, \"\")?\\)*(?:\\s*\\.toLowerCase\\([\\w.]*\\))?" + OPERATION;
    String argument = OPERATION + "\\s*(?:\\w+(?:\\(\\))?\\.)*" + text + "\\)";
    return Pattern.compile(text).matcher(source).find()
        && Pattern.compile(receiver + "|" + argument).matcher(source).find();
  }
}
