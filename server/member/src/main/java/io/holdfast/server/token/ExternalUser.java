package io.holdfast.server.token;

import java.util.List;

/**
 * Whom a token of another issuer names.
 *
 * @param subject a digest of the issuer and the subject; empty if the token has no subject
 * @param roles what the user's groups give
 * @param endMillis since 1970; the token is not good any more from then on
 */
public record ExternalUser(String name, String subject, List<String> roles, long endMillis) {}
