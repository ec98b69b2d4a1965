/**
 * Configuration management on top of the key-value store: applications, schemas, rollouts, history
 * and the Config Server route. {@code ConfigurationFeature} wires its parts on the thread that
 * starts the member.
 *
 * <p>A subpackage imports only those before it: {@code model}, {@code extension}, {@code check},
 * {@code change}, {@code history}, {@code manage}, {@code api}.
 */
package io.holdfast.server.configuration;
