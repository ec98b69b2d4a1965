/** A small sample application that uses the Quarkus extension. */
package io.holdfast.quarkus.application;
