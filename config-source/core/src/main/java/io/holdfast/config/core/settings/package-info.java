/** Reads and validates the settings below {@code holdfast.config}. */
package io.holdfast.config.core.settings;
