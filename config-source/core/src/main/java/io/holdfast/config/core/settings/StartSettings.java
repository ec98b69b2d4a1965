package io.holdfast.config.core.settings;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings for falling back to the values of the last successful start after a failed one.
 *
 * @param version the application's version and its runtime profiles, joined into one text
 * @param startedAfter how long the application must run to count as started; empty for the
 *     runtime's default
 * @param service the setting {@code holdfast.config.service}. Without it, a program that ends by
 *     itself counts as a batch job, which never falls back
 */
public record StartSettings(String version, Optional<Duration> startedAfter, boolean service) {}
