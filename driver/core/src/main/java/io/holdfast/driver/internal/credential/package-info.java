/**
 * Certificates, keys and passwords out of files, in the forms in which people have them. Called
 * when a connection is opened and when such a file has changed.
 */
package io.holdfast.driver.internal.credential;
