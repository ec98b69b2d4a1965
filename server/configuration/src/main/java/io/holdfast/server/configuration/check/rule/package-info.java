/**
 * Classes that the checks of JSON Schemas and of application schemas share: findings and regular
 * expressions. Used on any thread.
 */
package io.holdfast.server.configuration.check.rule;
