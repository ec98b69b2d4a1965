/**
 * The implementation of the JDBC driver: an embedded SQL engine whose tables read the store page by
 * page.
 *
 * <p>{@code Facade} wraps the engine's connections, statements and result sets. All code runs on
 * the caller's threads; this package starts none.
 */
package io.holdfast.jdbc.internal;
