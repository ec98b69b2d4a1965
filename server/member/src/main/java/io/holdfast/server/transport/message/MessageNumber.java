package io.holdfast.server.transport.message;

/** The types of messages that travel in frames, with the field number of each. */
enum MessageNumber {
  REQUEST_PRE_VOTE(4),
  REQUEST_PRE_VOTE_RESPONSE(5),
  REQUEST_VOTE(6),
  REQUEST_VOTE_RESPONSE(7),
  APPEND(8),
  APPENDED(9),
  HEARTBEAT(10),
  HEARTBEAT_RESPONSE(11),
  READ_INDEX(12),
  READ_INDEX_RESPONSE(13),
  FORWARD(14),
  TIMEOUT_NOW(15),
  REQUEST_REPAIR(16),
  REPAIR_POINT(17),
  FORWARD_REFUSED(18),
  COMMIT_NOTICE(19);

  private static final MessageNumber[] ALL = values();
  final int field;

  MessageNumber(int field) {
    this.field = field;
  }

  static boolean isKnown(int field) {
    return field >= ALL[0].field && field <= ALL[ALL.length - 1].field;
  }

  static MessageNumber of(int field) {
    return ALL[field - ALL[0].field];
  }
}
