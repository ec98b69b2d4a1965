/** The names of the loggers. */
package io.holdfast.config.core.log;
