/**
 * The gRPC service and the REST resources for drafts, rollouts, approval rules and large changes,
 * on the request's event loop.
 */
package io.holdfast.server.configuration.api.rollout;
