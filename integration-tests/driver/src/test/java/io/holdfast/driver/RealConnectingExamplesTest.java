package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Users;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the manual shows of connecting. */
@Tag("process")
@Tag("driver-features")
class RealConnectingExamplesTest {
  @Test
  void severalMembers() {
    try (RealStore store = RealStore.borrow()) {
      String members = store.endpoint();
      String url = "etcd://" + members + "/shop?targetServerType=preferFollower&followMembers=true";
      try (Connection connection = Drivers.connect(url)) {
        connection.put("greeting", "hello");
      }
      try (Connection connection = Drivers.connect(store.url())) {
        assertEquals("hello", connection.get("shop/greeting").orElseThrow().value().asUtf8());
      }
    }
  }

  @Test
  void passwordFromAFile(@TempDir Path secrets) throws IOException {
    Files.writeString(secrets.resolve("password"), "s3cret\n");
    try (RealStore store = RealStore.borrow()) {
      try (Connection anonymous = Drivers.connect(store.url())) {
        Users users = Administration.of(anonymous).users();
        users.addWithoutPassword("root");
        users.add("shop", "s3cret".toCharArray());
        users.grantRole("root", "root");
        users.grantRole("shop", "root");
        users.enableAuthentication();
        assertThrows(HoldfastException.class, () -> anonymous.get("greeting"));
      }
      String members = store.endpoint();
      // example
      Properties properties = new Properties();
      properties.setProperty("user", "shop");
      properties.setProperty("passwordFile", secrets.resolve("password").toString());
      try (Connection connection = Drivers.connect("etcd://" + members, properties)) {
        connection.put("greeting", "hello");
        assertEquals("hello", connection.get("greeting").orElseThrow().value().asUtf8());
      }
      // end
    }
  }

  @Test
  void passwordFromTheApplication(@TempDir Path vault) throws Exception {
    Files.writeString(vault.resolve("shop"), "s3cret\n");
    // Public, and listed in META-INF/services/io.holdfast.driver.CredentialsProvider
    class Vault implements CredentialsProvider {
      @Override
      public String password(String user) throws IOException {
        return Files.readString(vault.resolve(user)).strip();
      }
    }
    assertEquals("s3cret", new Vault().password("shop"));
  }
}
