/**
 * The types that other server features share with this module: to take part in creating and
 * deleting an application, and to report its events. They have no threads.
 */
package io.holdfast.server.configuration.extension;
