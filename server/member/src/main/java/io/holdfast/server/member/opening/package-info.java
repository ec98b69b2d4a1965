/**
 * The first stage: from flags and a data directory to open files that belong together. What comes
 * first after a crash is {@code StorageOpening}; founding a cluster is {@code InitialCluster},
 * joining one {@code ExistingCluster}, and {@code Restore} makes a data directory of a backup.
 *
 * <p>On the thread that starts the member; nothing else runs yet.
 */
package io.holdfast.server.member.opening;
