package io.holdfast.server.service;

/** The formats in which a member exports its whole state. */
public enum BackupForm {
  /** Holdfast's own format, which keeps everything. */
  HOLDFAST,
  /** The format of etcd's snapshots, which etcd's tools accept. */
  ETCD
}
