package io.holdfast.server.admission;

import java.util.Locale;

/** A kind of port, with the file descriptors that those who come there leave to others. */
public enum Door {
  /** Other members: what the files may need stays. */
  PEERS(64),
  /** Probes and scrapers, which must not be shut out by clients: a member that works is not ill. */
  METRICS(64),
  /** Clients: what other members and probes may need stays too. */
  CLIENTS(128);

  final int kept;

  Door(int kept) {
    this.kept = kept;
  }

  /** As metrics name it. */
  public String wireName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
