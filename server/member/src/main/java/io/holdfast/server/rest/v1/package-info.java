/**
 * The REST API under {@code /api/v1}, as Jakarta REST resources. A resource is one request-scoped
 * class with its records; the OpenAPI description is generated from both at build time. It calls
 * the gRPC services inside the process, so that the same rules, limits and interceptors hold for
 * every form of the client API. Files are parsed and written on a worker thread; everything else
 * runs on the request's event loop.
 */
package io.holdfast.server.rest.v1;
