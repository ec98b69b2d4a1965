package io.holdfast.server.member.opening;

/**
 * Who a member is, for as long as it lives: chosen when it is founded or added, kept in its log.
 *
 * @param clusterId unsigned
 * @param memberId unsigned
 */
public record MemberIdentity(long clusterId, long memberId) {}
