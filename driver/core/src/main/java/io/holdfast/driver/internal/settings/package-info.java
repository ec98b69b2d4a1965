/**
 * What a URL and its properties ask for, and the addresses that they name or that DNS names for
 * them. Values, apart from the question to DNS.
 */
package io.holdfast.driver.internal.settings;
