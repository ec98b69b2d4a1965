/**
 * Tests new database credentials before a connection pool gets them. Each test runs on its own
 * thread. Not public API.
 */
package io.holdfast.config.core.pool;
