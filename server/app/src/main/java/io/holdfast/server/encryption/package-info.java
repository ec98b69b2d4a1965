/**
 * Administration of encryption at rest. Its code may run on any thread. The keys, the replicated
 * rules and the stored form of values are in {@code crypto}, because every member needs them to
 * apply its log.
 */
package io.holdfast.server.encryption;
