package io.holdfast.server.cli.admin;

import io.holdfast.server.cli.access.CommandFailure;
import java.util.Locale;

/** Formats and parses the hexadecimal IDs of members and leases. */
final class HexId {
  private static final int HEXADECIMAL = 16;

  private HexId() {}

  static String text(long id) {
    return Long.toHexString(id);
  }

  static long of(String given) {
    String digits = given.toLowerCase(Locale.ROOT);
    try {
      return Long.parseUnsignedLong(
          digits.startsWith("0x") ? digits.substring(2) : digits, HEXADECIMAL);
    } catch (NumberFormatException notHex) {
      throw CommandFailure.usage(
          "\"" + given + "\" is not a valid ID",
          "Specify the ID in hexadecimal, as `member list` or `lease list` prints it.");
    }
  }
}
