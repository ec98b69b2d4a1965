/** Drafts, staged rollouts and approval rules. Start at {@link Rollouts}. */
package io.holdfast.driver.rollout;
