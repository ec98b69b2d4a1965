package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.server.app.AuthFlags;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.token.TestIssuer;
import io.quarkus.test.junit.QuarkusTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** From the flags that name an issuer to its tokens at every door. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(60)
class OpenIdDoorsTest {
  // "shop/" in base64.
  private static final String KEY = "{\"key\":\"c2hvcC8=\"}";

  @TempDir Path directory;

  @Test
  void aTokenOfTheIssuerGivesItsGroupsRoles() throws Exception {
    try (TestIssuer issuer = new TestIssuer();
        TestIssuer stranger = new TestIssuer();
        LiveMember member =
            LiveMember.start(
                directory,
                AuthFlags.read(
                    Map.of(
                        "bcrypt-cost", "4",
                        "oidc-issuer-url", issuer.address().toString(),
                        "oidc-client-id", "holdfast",
                        "oidc-groups-claim", "realm.groups",
                        "oidc-username-prefix", "sso:",
                        "oidc-group-roles", "sellers=shop,admins=root")))) {
      Doors doors = new Doors(member);
      doors.ask("/v3/auth/role/add", "{\"name\":\"shop\"}", "");
      doors.ask(
          "/v3/auth/role/grant",
          "{\"name\":\"shop\",\"perm\":{\"permType\":\"READWRITE\",\"key\":\"c2hvcC8=\",\"range_end\":\"c2hvcDA=\"}}",
          "");
      doors.ask("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}", "");
      doors.ask("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}", "");
      doors.ask("/v3/auth/enable", "{}", "");

      String seller = issuer.token("ann", "sellers");
      assertEquals(List.of("yes", "yes", "yes"), puts(doors, seller));
      assertEquals(List.of("no", "no", "no"), puts(doors, issuer.token("ben", "visitors")));
      assertEquals("sso:ann", doors.get("/api/v1/rights", "Bearer " + seller).getString("user"));
      String forged = stranger.token("eve", "admins");
      for (String answer : doors.answers("/v3/kv/put", KEY, forged)) {
        assertTrue(answer.contains("invalid auth token"), answer);
      }
      assertEquals(
          "sign in", doors.byAddress("PUT", "/api/v1/keys/shop/a", "", "Bearer " + forged));
    }
  }

  private static List<String> puts(Doors doors, String token) throws Exception {
    return List.of(
        doors.byGrpc(KVGrpc.getPutMethod(), KEY, token),
        doors.byJson("/v3/kv/put", KEY, "Bearer " + token),
        doors.byAddress("PUT", "/api/v1/keys/shop/a", "", "Bearer " + token));
  }
}
