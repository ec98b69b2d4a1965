/** A skip predicate for the Quarkus scheduler, so that one instance runs a scheduled job. */
package io.holdfast.scheduler;
