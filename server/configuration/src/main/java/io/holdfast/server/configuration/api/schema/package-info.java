/**
 * The gRPC service and the REST resources for schemas and for an application's effective
 * properties. They run on the request's event loop.
 */
package io.holdfast.server.configuration.api.schema;
