package io.holdfast.server.cli.content;

import java.util.concurrent.Callable;

/** A command that compares keys with a source, and whose dry run {@code diff} uses. */
public interface Comparison extends Callable<Integer> {
  ApplyOptions undertaking();
}
