/**
 * What ails the cluster, agreed on by all its members: alarms are raised and cleared in the log.
 *
 * <p>Changed on the loop thread alone, read by any thread.
 */
package io.holdfast.server.alarm;
