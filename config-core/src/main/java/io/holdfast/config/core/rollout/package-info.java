/**
 * An instance's part in staged rollouts: it watches its assignments, tries their changes, and
 * judges the result. Each assignment has a thread of its own, and so has each call of a readiness
 * check; without an assignment nothing runs. Not public API.
 */
package io.holdfast.config.core.rollout;
