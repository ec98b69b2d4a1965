/** What the cores of two members say to each other. Immutable; any thread. */
package io.holdfast.server.raft.message;
