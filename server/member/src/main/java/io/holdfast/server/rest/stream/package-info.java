/**
 * Keeps HTTP requests within the memory budget: what each has reserved, and responses that are
 * encoded piece by piece as the client reads. On the request's event loop.
 */
package io.holdfast.server.rest.stream;
