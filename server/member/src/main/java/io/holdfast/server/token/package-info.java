/**
 * Signed tokens: JSON Web Tokens that every member can check by itself, with the key files that
 * they are signed and verified with.
 *
 * <p>Tokens of an issuer outside are checked here too. Any thread may call; keys are fetched on the
 * threads of the HTTP client.
 */
package io.holdfast.server.token;
