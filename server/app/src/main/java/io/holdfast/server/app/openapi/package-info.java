/**
 * Completes the OpenAPI description of all REST resources during the build, and serves it on the
 * event loop of a request.
 */
package io.holdfast.server.app.openapi;
