package io.holdfast.server.cli.content;

import java.util.concurrent.Callable;

/**
 * A command that makes keys match a source: {@code copy}, {@code import} or {@code rollback}.
 * {@code diff} runs it as a dry run.
 */
public interface Comparison extends Callable<Integer> {
  ApplyOptions undertaking();
}
