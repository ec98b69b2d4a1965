/**
 * The gRPC service and the REST resources that manage applications and the access to them. They run
 * on the event loop of a request, and plan on the threads of {@code ClientWork}.
 */
package io.holdfast.server.configuration.api.application;
