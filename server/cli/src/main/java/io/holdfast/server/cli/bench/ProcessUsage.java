package io.holdfast.server.cli.bench;

import io.holdfast.api.internal.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Processor time and memory of processes, as Linux accounts for them under {@code /proc}. Elsewhere
 * only the times of processes are known, and the other figures are 0.
 *
 * @param cpuMicros user and system time used so far by the named processes, in microseconds
 * @param machineBusyMicros time that all processes of the machine, and other machines on its host,
 *     have taken of its processors so far, in microseconds
 * @param ownMicros time that this process has used so far, in microseconds
 * @param residentBytes resident memory of the named processes
 */
record ProcessUsage(long cpuMicros, long machineBusyMicros, long ownMicros, long residentBytes) {
  /** The kernel reports in ticks of 10 ms on every architecture Java runs on. */
  private static final long MICROS_PER_TICK = 10_000;

  private static final boolean HAS_PROC = Platform.isLinux() && Files.exists(Path.of("/proc/stat"));
  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+(\\d+) kB");

  static ProcessUsage of(List<Long> pids) {
    long cpu = 0;
    long resident = 0;
    for (long pid : pids) {
      cpu += cpuTime(pid);
      resident += HAS_PROC ? resident(pid) : 0;
    }
    return new ProcessUsage(
        cpu, HAS_PROC ? machineBusy() : 0, cpuTime(ProcessHandle.current().pid()), resident);
  }

  private static long cpuTime(long pid) {
    if (!HAS_PROC) {
      return ProcessHandle.of(pid)
          .flatMap(process -> process.info().totalCpuDuration())
          .map(TimeUnit.MICROSECONDS::convert)
          .orElseThrow(
              () ->
                  new BenchFailure(
                      "the system reports no CPU time for process "
                          + pid
                          + ": correct or omit --pids"));
    }
    String stat = read(Path.of("/proc", Long.toString(pid), "stat"));
    // The command's name stands in parentheses and may hold blanks: count fields behind it.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
  }

  private static long resident(long pid) {
    Matcher matcher = RESIDENT.matcher(read(Path.of("/proc", Long.toString(pid), "status")));
    return matcher.find() ? Long.parseLong(matcher.group(1)) * 1024 : 0;
  }

  /** User, nice, system, irq, softirq and stolen time of all processors; not idle and wait. */
  private static long machineBusy() {
    String[] fields = read(Path.of("/proc/stat")).lines().findFirst().orElse("").split("\\s+", -1);
    long ticks = 0;
    for (int field : new int[] {1, 2, 3, 6, 7, 8}) {
      ticks += Long.parseLong(fields[field]);
    }
    return ticks * MICROS_PER_TICK;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new BenchFailure("cannot read " + file + ": check that --pids lists running processes");
    }
  }
}
