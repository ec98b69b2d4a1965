/**
 * Encodes requests into the protocol's messages and decodes responses, with as few copies as
 * possible. Nothing here blocks or keeps state between calls. Both transport threads and calling
 * threads use it.
 */
package io.holdfast.driver.internal.wire;
