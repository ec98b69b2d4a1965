/**
 * What all resources of the REST API share on Quarkus REST: the state of a request ({@link
 * io.holdfast.server.rest.http.Exchange}), strict parameters, bodies within the memory budget, and
 * errors as problem details. Everything runs on the request's event loop.
 */
package io.holdfast.server.rest.http;
