/**
 * Encryption at rest, for values in the WAL, the store, snapshots and backups. The members agree
 * through the log on which prefixes are encrypted, and with which key. Each member reads the keys
 * themselves from its own file or command.
 *
 * <p>The store and the log use {@link io.holdfast.server.crypto.SealedValues}, from any thread.
 */
package io.holdfast.server.crypto;
