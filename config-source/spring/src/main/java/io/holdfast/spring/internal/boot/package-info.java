/** The extension points of Spring Boot: the import, the application's lifecycle, and Actuator. */
package io.holdfast.spring.internal.boot;
