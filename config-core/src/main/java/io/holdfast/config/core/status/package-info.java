/**
 * What has become of a change, for health checks, metrics and the instance report. The report is
 * written on a thread of its own.
 */
package io.holdfast.config.core.status;
