package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.check.SchemaStore;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** The application shop under a {@code config/} of each test's own, with a schema and instances. */
abstract class ShopFixture extends GitOpsFixture {
  private static final String REPORTS = "holdfast/instances/shop/";

  @BeforeEach
  void startWithoutInstances() {
    prefix += "config/";
    store.delete(DeleteRequest.of(KeyRange.prefix(REPORTS)));
  }

  void schema(String fields, String... properties) {
    Administration.of(store)
        .schemas()
        .set(prefix + "shop/", Bytes.utf8(SchemaStore.shop(fields, properties)));
  }

  /** Writes the report of an instance that has the present revision. */
  void report(String instance, String profile, String states) {
    List<String> layers = new ApplicationKeys(prefix, "shop").layers(List.of(profile));
    String json =
        "{'format':1,'instance':'%s','revision':SEEN,'prefixes':['%s'],'states':{'seen':SEEN,%s}}"
            .formatted(instance, String.join("','", layers), states);
    store.put(
        REPORTS + instance, json.replace('\'', '"').replace("SEEN", Long.toString(revision())));
  }

  Result config(String words) {
    return admin("config " + words + " --prefix=" + prefix);
  }
}
