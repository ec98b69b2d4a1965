/**
 * Decides which approval rules cover a change, by the properties that its keys and documents set.
 * It has no threads.
 */
package io.holdfast.server.configuration.change.approval;
