package io.holdfast.server.service;

/**
 * What something that a member does by itself has taken since the start.
 *
 * @param name what it does
 * @param turns how often
 * @param seconds for how long, without the work that it gave to others
 */
public record DutyCounters(String name, long turns, double seconds) {}
