/**
 * Decides whether a write satisfies the schemas of one revision (docs/adr/0059), which values are
 * secrets, and which properties a change alters. Start at {@code FullCheck}, {@code StoredSecrets}
 * and {@code PlanService}. It may run on any thread.
 */
package io.holdfast.server.configuration.check;
