/** Makes the provider a bean in CDI and in Spring Boot. */
package io.holdfast.openfeature.internal;
