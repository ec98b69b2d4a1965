package io.holdfast.driver.internal.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How callers name a member. */
@Tag("unit")
class MemberAddressTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "n1:1234 | false | n1:1234",
        "n1 | true | n1:2379",
        "HTTP://n1:1234/ | false | n1:1234",
        "https://n1:1234 | true | n1:1234",
        "http://[::1]:1234 | false | [::1]:1234"
      })
  void takesWhatPeopleAndMembersWrite(String given, boolean tls, String read) {
    assertEquals(read, MemberAddress.of(given, tls).toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "https://n1:1234 | false",
        "http://n1:1234 | true",
        "unix:///run/store | false",
        "n1:1,n2:1 | false",
        "root:secret@n1:1 | false",
        "http://root:secret@n1:1 | false",
        "n1:1/config | false",
        "n1:1?user=eve | false",
        "n1:99999 | false",
        "http:// | false",
        "'' | false"
      })
  void refusesTheRestAndShowsNoSecret(String given, boolean tls) {
    HoldfastException refused =
        assertThrows(HoldfastException.class, () -> MemberAddress.of(given, tls));
    assertEquals(ErrorState.INVALID_ARGUMENT, refused.errorState());
    assertFalse(refused.getMessage().contains("secret"), refused::getMessage);
  }
}
