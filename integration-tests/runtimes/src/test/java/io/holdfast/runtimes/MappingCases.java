package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds in addition where applications have SmallRye's {@code @ConfigMapping}. */
abstract class MappingCases extends PortableCases {
  MappingCases(ServerRuntime runtime) {
    super(runtime);
  }

  @ParameterizedTest
  @ValueSource(strings = {"by-setter", "by-provider", "by-lookup", "by-constructor"})
  void aMappingFollowsByAnyRoute(String route) {
    assertEquals("start", application.read("routes", route));
    put(OWN + route + "/value", "new");
    application.await("routes", route, "new");
  }

  @Test
  void mappingsWithNestedPrefixesBothFollow() {
    put(OWN + "gateway/tls/protocol", "TLSv1.3");
    application.await("mappings", "gateway.tls.protocol", "TLSv1.3");
    long revision = put(OWN + "gateway/name", "east");
    application.await("mappings", "gateway.name", "east");
    awaitCurrent(revision);
  }

  /**
   * Once it has registered a class with {@code @ConfigProperties}, SmallRye accepts unknown names.
   * An application without such a class is as strict as this one is after the restart.
   */
  @Test
  @Order(RESTARTS)
  void mappingsFollowAlsoWhereUnknownNamesAreRefused() throws IOException {
    restartApplication("-Dsmallrye.config.mapping.validate-unknown=true");
    mappingsWithNestedPrefixesBothFollow();
    theNameOfADocumentDisturbsNoMapping();
    aMisspelledKeyIsReportedAndTheRestApplies();
  }

  @Test
  void theNameOfADocumentDisturbsNoMapping() {
    long revision = putDocuments();
    awaitDocuments();
    awaitCurrent(revision);
  }

  private long putDocuments() {
    return put(
        Map.of(
            OWN + "post/settings.json",
            "{\"host\": \"relay\"}",
            OWN + "limits/all.yaml",
            "upload: 5"));
  }

  private void awaitDocuments() {
    application.await("mappings", "post.host", "relay");
    application.await("mappings", "limits", "{upload=5}");
    awaitValue("post.settings.json", "{\"host\": \"relay\"}");
  }

  @Test
  void aMisspelledKeyIsReportedAndTheRestApplies() {
    put(Map.of(OWN + "post/hots", "typo", OWN + "post/host", "first"));
    application.await("mappings", "post.host", "first");
    awaitRejection("post.hots");
    put(OWN + "post/host", "second");
    application.await("mappings", "post.host", "second");
  }

  /** No other change follows it, which would hide the fault. */
  @Test
  void aNewMapEntryWithAProfileAppliesAtOnce() {
    put(OWN + "post/headers/x", "1");
    application.await("mappings", "post.headers", "{x=1}");
    put(OWN + "%prod.post.headers.y", "2");
    application.await("mappings", "post.headers", "{x=1, y=2}");
  }

  @Test
  @Order(RESTARTS)
  void neitherADocumentNorAMisspelledKeyPreventsAStart() throws IOException {
    putDocuments();
    put(Map.of(OWN + "post/hots", "typo", OWN + "gateway/tls/protocol", "TLSv1.3"));
    restartApplication();
    awaitDocuments();
    assertEquals("TLSv1.3", application.read("mappings", "gateway.tls.protocol"));
    Map<String, String> health =
        application.await(
            application::health, data -> data.containsKey("post.hots"), "the misspelled key");
    assertFalse(health.get(store.endpoint()).contains("current"), health::toString);
    put(OWN + "post/host", "later");
    application.await("mappings", "post.host", "later");
  }
}
