package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A request without a token counts as one of the user that the client certificate names, so it is
 * rejected with "permission denied" instead of "user name is empty".
 */
@Tag("unit")
@Timeout(60)
class CertifiedCallerTest {
  private static final Status DENIED =
      Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");

  private static Connection connect(FakeMember member) {
    Properties login = new Properties();
    login.setProperty("user", "root");
    login.setProperty("password", "secret");
    return Drivers.connect("etcd://" + member.endpoint(), login);
  }

  @Test
  void theStatusIsRequestedAgainAsTheUser() throws Exception {
    try (FakeMember member = FakeMember.start();
        Connection store = connect(member)) {
      member.refusal = DENIED;
      member.password = "secret";
      assertEquals(
          member.id(), Administration.of(store).maintenance().status(member.endpoint()).memberId());
    }
  }

  @Test
  void theUserAuthenticatesOnceAuthenticationIsEnabled() throws Exception {
    try (FakeMember member = FakeMember.start();
        Connection store = connect(member)) {
      member.refusal = DENIED;
      store.get("a");
      member.password = "secret";
      store.get("a");
      assertEquals(2, member.ranges.get());
    }
  }

  @Test
  void aDeniedTokenIsNotRenewed() throws Exception {
    try (FakeMember member = FakeMember.start();
        Connection store = connect(member)) {
      member.refusal = DENIED;
      member.password = "secret";
      store.get("a");
      member.token.incrementAndGet();
      assertEquals(
          ErrorState.PERMISSION_DENIED,
          assertThrows(HoldfastException.class, () -> store.get("a")).errorState());
    }
  }
}
