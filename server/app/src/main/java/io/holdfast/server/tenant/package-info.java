/**
 * Tenants' quotas and default TTLs. Requests are checked on their own threads, and usage is updated
 * on the Raft loop. The tenants themselves are replicated state in {@code auth}.
 */
package io.holdfast.server.tenant;
