/**
 * What a person is shown at a glance: their own rights, and how each member stands. Any thread may
 * ask.
 */
package io.holdfast.server.service.overview;
