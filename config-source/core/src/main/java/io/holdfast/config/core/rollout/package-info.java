/**
 * An instance's part in staged rollouts: it watches the keys by which the leader selects it (its
 * assignments), applies the rollouts' changes, and checks the result. Each assignment and each call
 * of a readiness check has its own thread; without an assignment nothing runs. Not public API.
 */
package io.holdfast.config.core.rollout;
