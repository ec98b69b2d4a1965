/**
 * Checks keys against the schemas that applications publish, by resolving and converting their
 * properties as the application would. Runs on any thread.
 */
package io.holdfast.server.configuration.check.application;
