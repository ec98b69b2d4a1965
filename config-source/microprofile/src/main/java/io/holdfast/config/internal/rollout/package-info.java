/** The container's health checks, as the readiness checks of a rollout. Not public API. */
package io.holdfast.config.internal.rollout;
