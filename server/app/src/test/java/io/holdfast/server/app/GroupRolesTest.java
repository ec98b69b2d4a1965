package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Names with commas in {@code --oidc-group-roles}, in each way in which it can be set. */
@Tag("unit")
class GroupRolesTest {
  private static final String ISSUER = "oidc-issuer-url: https://a.example\noidc-client-id: h\n";

  @TempDir Path directory;

  enum Form {
    FLAG,
    VARIABLE,
    FILE,
    FILE_LIST,
    FURTHER_ISSUER
  }

  @ParameterizedTest
  @EnumSource(Form.class)
  void aQuotedGroupMayHaveCommas(Form form) throws IOException {
    assertEquals(
        Map.of(
            "team", List.of("shop"),
            "CN=Doe\\, Ann,DC=example,DC=com", List.of("root", "audit"),
            "cn", List.of("shop")),
        read(
            form,
            "team=shop, \"CN=Doe\\, Ann,DC=example,DC=com\"=root,\"cn\" = shop,"
                + "\"CN=Doe\\, Ann,DC=example,DC=com\"=audit,"));
  }

  @ParameterizedTest
  @EnumSource(Form.class)
  void noFragmentOfANameGetsARole(Form form) {
    for (String text :
        List.of(
            "CN=Ops,DC=example,DC=com=root",
            "team=shop,entry=ops,zone=example=root",
            "CN=Ops+UID=1,DC=com=root",
            "cn=Doe\\, Ann=root",
            "CN=Ops,DC=example,DC=com",
            "Sales, Europe=shop",
            "\"Sales=north,Europe=shop",
            "\"CN=Ops,DC=com=root\"")) {
      String message =
          assertThrows(UsageException.class, () -> read(form, text), text).getMessage();
      assertTrue(message.contains("in double quotes"), message);
    }
  }

  @Test
  void aCommonNameInAListIsNotSplit() {
    String message =
        assertThrows(
                UsageException.class,
                () -> FlagValues.of(file("peer-cert-allowed-cn: ['Example, Inc']"), Map.of()))
            .getMessage();
    assertTrue(message.contains("--peer-cert-allowed-hostname"), message);
  }

  private Map<String, List<String>> read(Form form, String text) throws IOException {
    Map<String, String> flags =
        switch (form) {
          case FLAG ->
              Map.of(
                  "oidc-issuer-url", "https://a.example",
                  "oidc-client-id", "h",
                  "oidc-group-roles", text);
          case VARIABLE -> Map.of("oidc-issuer-url", "https://a.example", "oidc-client-id", "h");
          case FILE -> file(ISSUER + "oidc-group-roles: '" + text + "'");
          case FILE_LIST -> file(ISSUER + "oidc-group-roles:\n- '" + text + "'");
          case FURTHER_ISSUER ->
              file(
                  "oidc-issuers: [{issuer-url: 'https://a.example', client-id: h,"
                      + (" username-prefix: a, group-roles: '" + text + "'}]"));
        };
    Map<String, String> variables =
        form == Form.VARIABLE ? Map.of("ETCD_OIDC_GROUP_ROLES", text) : Map.of();
    return ServerOptionsReader.read(FlagValues.of(flags, variables))
        .auth()
        .issuers()
        .get(0)
        .rolesByGroup();
  }

  private Map<String, String> file(String yaml) throws IOException {
    return Map.of(
        "config-file", Files.writeString(directory.resolve("holdfast.yaml"), yaml).toString());
  }
}
