/**
 * Holdfast for Spring Boot. With {@code spring.config.import=holdfast:etcd://host:2379}, the
 * application reads its configuration from the store and applies changes live. {@code
 * docs/applications/spring.md} is the guide.
 */
package io.holdfast.spring;
