/**
 * The write check and the use cases of schemas. They may be called on any thread; long checks run
 * on a worker.
 */
package io.holdfast.server.configuration.check.usecase;
