/**
 * The JDBC driver, which presents a store's keys as tables for database tools and reports.
 *
 * <p>No registration is needed: {@link java.sql.DriverManager} finds the driver for URLs that start
 * with {@code jdbc:etcd://}.
 */
package io.holdfast.jdbc;
