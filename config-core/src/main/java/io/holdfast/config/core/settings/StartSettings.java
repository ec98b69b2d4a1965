package io.holdfast.config.core.settings;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the last good start.
 *
 * @param version the application's version, with all else that selects values within its layers
 * @param startedAfter how long a start must last, unless the runtime's default applies
 * @param service whether the program has declared that it is not a job
 */
public record StartSettings(String version, Optional<Duration> startedAfter, boolean service) {}
