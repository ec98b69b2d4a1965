package io.holdfast.server.transport.message;

import io.holdfast.server.raft.log.Entry;

/** Where the fields of a message go: to be counted, or written. Zeros are left out. */
interface MessageFields {
  void number(int field, long value);

  void fixed(int field, long value);

  void flag(int field, boolean value);

  void bytes(int field, byte[] value);

  void entry(int field, Entry entry);

  /** The fields of an entry, in the order of their numbers. */
  static void ofEntry(Entry entry, MessageFields fields) {
    fields.number(1, entry.index());
    fields.number(2, entry.term());
    fields.number(3, MessageReader.numberOf(entry.type()));
    if (entry.data().length > 0) {
      fields.bytes(4, entry.data());
    }
  }
}
