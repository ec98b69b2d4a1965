/**
 * The admin API: members, maintenance, leases, users and roles.
 *
 * <p>Start with {@link io.holdfast.driver.admin.Administration#of}.
 */
package io.holdfast.driver.admin;
