/**
 * Authentication of REST API requests with Quarkus Security. A token (of the cluster or of an OIDC
 * issuer), a password or a client certificate yields a {@code SecurityIdentity}. It has no roles:
 * the gRPC services authorize and audit every call, with the credential that the identity carries.
 * Passwords are checked on a worker thread; everything else runs on the request's event loop.
 */
package io.holdfast.server.rest.identity;
