/**
 * Spring Cloud's discovery clients, and the registration of a Spring Boot application. Settings
 * control both.
 */
package io.holdfast.springcloud;
