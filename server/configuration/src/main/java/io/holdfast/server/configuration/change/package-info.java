/**
 * Drafts, rollouts and approval rules, and their form as keys under {@code holdfast/rollouts/}
 * (docs/adr/0060). Start reading at {@code usecase.RolloutUseCases}. The classes here are mostly
 * immutable values and readers of one revision, and have no threads.
 */
package io.holdfast.server.configuration.change;
