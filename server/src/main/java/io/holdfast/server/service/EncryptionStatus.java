package io.holdfast.server.service;

import io.holdfast.server.mvcc.KeyRange;
import java.util.List;
import java.util.Set;

/**
 * What is encrypted on disks.
 *
 * @param ranges the keys whose new values are
 * @param keyId the encryption key for new values; empty before the first one
 * @param keyIds those that were ever used, which every member has to have
 */
public record EncryptionStatus(List<KeyRange> ranges, String keyId, Set<String> keyIds) {}
