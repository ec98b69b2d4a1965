/**
 * Spring Cloud discovery clients and service registration for Spring Boot applications. Both are
 * controlled by configuration properties.
 */
package io.holdfast.springcloud;
