/**
 * What a leader knows of each other member: how far its log goes, and what is on its way. Belongs
 * to the core's thread.
 */
package io.holdfast.server.raft.progress;
