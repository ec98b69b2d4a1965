package io.holdfast.formats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.exporting.Export.Style;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.InvalidFileException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a checkout holds in place of configuration is refused, and what resembles it is not. */
@Tag("unit")
class CheckoutContentTest {
  private static final String SOPS = "ENC[AES256_GCM,data:canary,iv:aXY=,tag:dGFn,type:str]";

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '`',
      textBlock =
          """
          a.yaml       ¦ a: 1⏎<<<<<<< HEAD⏎b: canary⏎=======⏎b: 3⏎>>>>>>> x ¦ 2 ¦ merge conflict
          a.yaml       ¦ a: 1⏎>>>>>>> 1a2b3c4 (fix: canary)               ¦ 2 ¦ merge conflict
          a.yaml       ¦ a: canary⏎=======⏎b: 2                           ¦ 2 ¦ merge conflict
          a.yaml       ¦ a: |⏎  canary⏎=======⏎  two⏎  three⏎b: 1         ¦ 3 ¦ merge conflict
          a.yaml       ¦ a: 1⏎<<<<<<<<<< HEAD⏎b: canary                   ¦ 2 ¦ merge conflict
          a.properties ¦ a=canary⏎<<<<<<< HEAD⏎b=2                        ¦ 2 ¦ merge conflict
          a.properties ¦ a=canary⏎  <<<<<<<<<< HEAD⏎b=2                   ¦ 2 ¦ merge conflict
          a.properties ¦ a=canary,\\⏎<<<<<<< HEAD⏎  b                     ¦ 2 ¦ merge conflict
          a.properties ¦ a=canary⏎b=1⏎||||||| base⏎b=2                    ¦ 3 ¦ merge conflict
          a.properties ¦ a=canary⏎=======⏎b=2                             ¦ 2 ¦ merge conflict
          a.json       ¦ {"a": "canary",⏎=======⏎"b": 2}                  ¦ 2 ¦ merge conflict
          .env         ¦ A=canary⏎=======                                 ¦ 2 ¦ merge conflict
          .env         ¦ A="canary⏎>>>>>>> main⏎"                         ¦ 2 ¦ merge conflict
          a.yaml       ¦ db:⏎  password: SOPS⏎sops:⏎  version: 3.9.0      ¦ 2 ¦ SOPS
          a.json       ¦ {"a": 1,⏎"sops": {"mac": "SOPS"}}                ¦ 2 ¦ SOPS
          a.properties ¦ password=SOPS                                    ¦ 1 ¦ SOPS
          .env         ¦ #SOPS⏎PASSWORD=SOPS                              ¦ 2 ¦ SOPS
          a.properties ¦ ../canary/application.properties                 ¦ 1 ¦ symbolic link
          a.yaml       ¦ application-canary.yaml                          ¦ 1 ¦ symbolic link
          a.properties ¦ !<symlink>canary                                 ¦ 1 ¦ symbolic link
          a.properties ¦ version https://git-lfs.github.com/spec/v1⏎size 9 ¦ 1 ¦ Git LFS
          a.properties ¦ $ANSIBLE_VAULT;1.1;AES256⏎6162                   ¦ 1 ¦ Ansible Vault
          a.yaml       ¦ a: !vault |⏎  $ANSIBLE_VAULT;1.2;AES256;x⏎  6162 ¦ 2 ¦ Ansible Vault
          a.properties ¦ -----BEGIN AGE ENCRYPTED FILE-----⏎canary        ¦ 1 ¦ with age
          a.properties ¦ -----BEGIN PGP MESSAGE-----⏎⏎canary              ¦ 1 ¦ PGP
          a.properties ¦ U2FsdGVkX1canary⏎abc=                            ¦ 1 ¦ OpenSSL
          a.yaml       ¦ apiVersion: bitnami.com/v1alpha1⏎kind: SealedSecret ¦ 2 ¦ SealedSecret
          a.json       ¦ {"apiVersion":"bitnami.com/v1alpha1","kind":"SealedSecret"} ¦ 1 ¦ SealedSecret
          a.yaml       ¦ a: 1⏎b: "{{ .Values.canary }}"                   ¦ 2 ¦ template
          a.properties ¦ a={{ include "canary.name" . }}                  ¦ 1 ¦ template
          a.properties ¦ a=1⏎{{- if $canary }}⏎b=1⏎{{- end }}             ¦ 2 ¦ template
          a.yaml       ¦ a: 1⏎b: {{ canary }}-x                           ¦ 2 ¦ template
          a.yaml       ¦ kind: ConfigMap⏎data:⏎  application.properties: |⏎    <<<<<<< HEAD ¦ 3 ¦ merge conflict
          """)
  void refusal(String name, String lines, int line, String cause) {
    for (String end : List.of("\n", "\r\n")) {
      String text = lines.replace("⏎", end).replace("SOPS", SOPS);
      for (byte[] content :
          List.of(text.getBytes(UTF_8), ("\ufeff" + text).getBytes(UTF_8), text.getBytes(UTF_16))) {
        String message = refused(new ImportOptions(name), content);
        assertTrue(message.startsWith("line " + line + ",") && message.contains(cause), message);
        assertFalse(message.contains("canary") || message.contains("--"), message);
      }
    }
  }

  @Test
  void binaryCiphertextIsNamed() {
    Map.of("\0GITCRYPT\0", "git-crypt", "age-encryption.org/v1\n", "with age")
        .forEach(
            (start, cause) -> {
              byte[] content = (start + "\u0090\u00ff").getBytes(ISO_8859_1);
              assertTrue(refused(new ImportOptions("a.properties"), content).contains(cause));
            });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '`',
      textBlock =
          """
          a.yaml       ¦ a: |⏎  Title⏎  =======⏎  <<<<<<< quoted⏎  >>>>>>> too
          a.properties ¦ a=Title\\n\\⏎=======\\n\\⏎>>>>>>>>>> banner
          .env         ¦ a="Title⏎=======⏎"
          a.properties ¦ # =======⏎# {{ .Values.a }} and SOPS⏎a=ENC(c2VjcmV0)
          a.yaml       ¦ a: "{cipher}abc ENC[PKCS7,abc]"
          a.yaml       ¦ a: "Hello {{name}}, {{ .Labels.job }} {{ .GroupLabels.Values }}"
          a.yaml       ¦ a: |⏎  {{- if .Alerts }}⏎  {{ end }}
          a.yaml       ¦ a: |⏎  -----BEGIN PGP MESSAGE-----⏎  abc
          a.yaml       ¦ a: |⏎  apiVersion: bitnami.com/v1alpha1⏎  kind: SealedSecret
          a.yaml       ¦ a: ../other/application.yaml
          a.properties ¦ a ../other/application.properties
          a.yaml       ¦ kind: ConfigMap⏎data: {a: b}⏎---⏎apiVersion: bitnami.com/v1⏎kind: SealedSecret
          """)
  void realConfiguration(String name, String lines) {
    Keys keys = new Keys().importing(name, lines.replace("⏎", "\n").replace("SOPS", SOPS));
    assertEquals(List.of("shop/a"), List.copyOf(keys.texts().keySet()));
  }

  @Test
  void aDocumentIsCheckedToo() {
    ImportOptions document = new ImportOptions("a.yaml").withDocument(true);
    assertTrue(refused(document, ("a: " + SOPS).getBytes(UTF_8)).contains("SOPS"));
  }

  @Test
  void anExactExportRestoresWhateverWasStored() {
    Keys stored = new Keys().put("config/shop/a", SOPS).put("config/shop/b", "{{ .Values.b }}");
    for (Syntax syntax : List.of(Syntax.YAML, Syntax.JSON)) {
      Keys restored = new Keys().importing("a." + syntax, stored.export(Style.EXACT, syntax));
      assertEquals(stored.texts(), restored.texts());
    }
  }

  private static String refused(ImportOptions options, byte[] content) {
    return assertThrows(
            InvalidFileException.class, () -> new Keys().importing(Keys.SHOP, options, content))
        .getMessage();
  }
}
