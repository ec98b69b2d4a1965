/**
 * The REST API for keys and members under {@code /api/v1}; features add their own. A resource is
 * one request-scoped class with its records; the OpenAPI description is generated from both at
 * build time. It calls the gRPC services inside the process, so that the same rules, limits and
 * interceptors hold for every form of the client API. It runs on the request's event loop.
 */
package io.holdfast.server.rest.v1;
