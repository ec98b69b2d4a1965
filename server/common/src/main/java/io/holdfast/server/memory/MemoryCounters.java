package io.holdfast.server.memory;

/**
 * The figures of a member's memory, for metrics.
 *
 * @param budgetBytes the current limit of the budget
 * @param reservedBytes what is reserved of it
 * @param refusalsTotal requests and watches that were refused for lack of memory
 * @param dropsTotal clients that were dropped because they held memory and made no progress
 * @param indexBytes what the key index and the leases take, about
 * @param indexBytesMax where puts and lease grants end
 */
public record MemoryCounters(
    long budgetBytes,
    long reservedBytes,
    long refusalsTotal,
    long dropsTotal,
    long indexBytes,
    long indexBytesMax) {}
