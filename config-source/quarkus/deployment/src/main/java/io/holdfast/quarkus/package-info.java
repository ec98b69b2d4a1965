/**
 * Build steps of the Quarkus extension. They run when an application is built, or started in dev or
 * test mode, and are not packaged with it.
 */
package io.holdfast.quarkus;
