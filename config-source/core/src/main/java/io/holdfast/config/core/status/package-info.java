/**
 * Reports the result of each change to health checks, metrics and the instance report. The report
 * is written on a background thread.
 */
package io.holdfast.config.core.status;
