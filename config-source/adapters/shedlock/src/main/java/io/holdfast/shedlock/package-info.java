/** A lock provider for ShedLock, so that one instance runs a scheduled job. */
package io.holdfast.shedlock;
