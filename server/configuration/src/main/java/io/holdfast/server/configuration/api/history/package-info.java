/**
 * The gRPC services and REST resources for the history of an application and for the activity list.
 * They run on the event loop of a request, and read on the threads of {@code ClientWork}.
 */
package io.holdfast.server.configuration.api.history;
