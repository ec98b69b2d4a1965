package io.holdfast.server.backupfile.etcd;

/** A CRC32C that can continue from a known checksum, which the JDK's cannot. */
final class Castagnoli {
  private static final int POLYNOMIAL = 0x82F6_3B78;
  private static final int[] TABLE = new int[256];

  static {
    for (int i = 0; i < TABLE.length; i++) {
      int value = i;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        value = (value & 1) == 0 ? value >>> 1 : value >>> 1 ^ POLYNOMIAL;
      }
      TABLE[i] = value;
    }
  }

  private Castagnoli() {}

  static int update(int checksum, byte[] bytes) {
    int value = ~checksum;
    for (byte next : bytes) {
      value = TABLE[(value ^ next) & 0xFF] ^ value >>> Byte.SIZE;
    }
    return ~value;
  }
}
