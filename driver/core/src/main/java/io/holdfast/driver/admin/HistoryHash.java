package io.holdfast.driver.admin;

/**
 * A hash of one member's keys and their history.
 *
 * @param hash the hash; comparable between members only if both revisions are equal
 * @param revision the last revision that it covers
 * @param compactedRevision the revision below which history was compacted; 0 or less if none was
 */
public record HistoryHash(int hash, long revision, long compactedRevision) {}
