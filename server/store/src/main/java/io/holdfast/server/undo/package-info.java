/**
 * The undo log of application layers: for each revision that changed a layer, who made it and why,
 * and what the keys held before (docs/adr/0073). It is replicated state beside the key space, so
 * compaction leaves it alone. The event loop thread writes it; any thread reads it.
 */
package io.holdfast.server.undo;
