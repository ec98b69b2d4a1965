package io.holdfast.server.member.config;

import java.util.Optional;

/**
 * The result of looking up the initial cluster in DNS SRV records. A member's configuration has one
 * only if it uses such records, which do not contain the members' names.
 *
 * @param failure why the records are unusable, or empty if they are usable. After a failure, only a
 *     member that already has data can start.
 */
public record Discovery(Optional<String> failure) {}
