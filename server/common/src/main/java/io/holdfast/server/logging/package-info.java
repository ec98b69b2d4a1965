/** Rate-limited logging of events that clients can cause, and latency histograms. Thread-safe. */
package io.holdfast.server.logging;
