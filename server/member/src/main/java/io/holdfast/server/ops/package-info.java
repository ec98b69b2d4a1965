/**
 * What operators see of a running member: health probes and metrics.
 *
 * <p>Any thread records, without locks. Pages are made on the threads of the HTTP server.
 */
package io.holdfast.server.ops;
