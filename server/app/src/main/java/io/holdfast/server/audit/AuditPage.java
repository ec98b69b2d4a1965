package io.holdfast.server.audit;

import java.util.List;

/**
 * One page of audit records, oldest first.
 *
 * @param more whether further records follow
 */
public record AuditPage(List<AuditRecord> records, boolean more) {}
