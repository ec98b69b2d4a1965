/**
 * Work that the source does beside reading, on a thread of its own. No part of the API: it may
 * change with any release.
 */
package io.holdfast.config.internal;
