/** The locks, elections and services of one application and profile. */
package io.holdfast.driver.coordination;
