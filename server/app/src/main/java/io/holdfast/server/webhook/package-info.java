/**
 * Webhooks (docs/adr/0093). One thread reads the store and holds the state of all deliveries; the
 * HTTP client's threads wait for the receivers.
 */
package io.holdfast.server.webhook;
