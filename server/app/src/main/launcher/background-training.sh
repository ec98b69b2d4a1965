# shellcheck shell=sh disable=SC2154
# Creates the class caches beside a running member (ADR 58). Sourced after class-cache.sh by "holdfast prepare --for-member".
# The standard input is a pipe from the member, which closes however the member exits. The member logs the standard output.
#
# A supervisor and a worker each have a process group, so that the supervisor outlives a signal to the member's group, and can
# kill all processes of the training run at once.

START_DELAY_SECONDS=5
MEMORY_TO_START_MIB=2048
MEMORY_TO_CONTINUE_MIB=256
THREADS_MIN=1024
CPUS_MIN=2

say() { echo "$*"; }
skip() { say "not creating the class cache in the background, because $1; for faster startup, run \"holdfast prepare\""; }
has() { command -v "$1" >/dev/null 2>&1; }

background_training() {
  exec 8<&0
  case ${1:-} in
    supervise) supervise ;;
    work) trial=$2; work ;;
    *)
      # macOS has no setsid, but its sh is bash, whose job control needs no terminal.
      has setsid || [ -n "${BASH_VERSION:-}" ] || { skip 'setsid is not installed'; return; }
      has nice || { skip 'nice is not installed'; return; }
      # These may name the member's heap size, agents, ports and log files.
      unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
      start_group sh "$self" prepare --for-member supervise
      wait $! ;;
  esac
}

# start_group COMMAND...: starts a process group, whose ID is $!
start_group() {
  if has setsid; then
    setsid "$@" <&8 &
  else
    set -m
    "$@" <&8 &
    set +m
  fi
}

supervise() {
  trap 'exit 0' HUP TERM PIPE
  { read -r _ || kill -TERM -$$; } <&8 &
  watcher=$!
  trap end_supervision EXIT
  # The member's first requests come first, and a short-lived member causes no work.
  sleep "$START_DELAY_SECONDS"
  # If another member's run is stopped, this one takes over.
  with_lock "$archive_lock" supervise_worker
}

end_supervision() {
  trap '' HUP TERM PIPE
  set +e
  stop_worker
  ! grep -qsx $$ "$archive_lock.pid" || rm -f "$archive_lock.pid"
  kill -KILL "$watcher"
  wait
}

supervise_worker() {
  if ! same_release || archives_are_fresh || prepare_is_waiting; then return 0; fi
  has_resources "$MEMORY_TO_START_MIB" && begin_trial || return 0
  say "creating the class cache in the background, for faster startup on Java $java_version"
  lowest_priority='nice -n 19'
  for tool in 'chrt -i 0' 'ionice -c 3' 'taskpolicy -b'; do
    if $tool sh -c :; then lowest_priority="$lowest_priority $tool"; fi
  done
  # shellcheck disable=SC2086
  start_group $lowest_priority sh "$self" prepare --for-member work "$trial" >"$trial/worker.log" 2>&1
  await_worker
  stop_worker
}

await_worker() {
  while kill -0 $!; do
    same_build || { report_failed_trial; return; }
    ! prepare_is_waiting && has_resources "$MEMORY_TO_CONTINUE_MIB" || return 0
    sleep 1
  done
  if wait $!; then say "created the class cache; client commands and the next start use it"; else report_failed_trial; fi
}

stop_worker() {
  [ -n "$trial" ] || return 0
  # The worker may have exited, or not have its group yet.
  kill -KILL $! -$! || true
  # A killed process still completes the system call that it is in.
  remove_trial || { sleep 1; remove_trial; }
  trial=''
}

prepare_is_waiting() {
  [ -f "$waiting_file" ] && read -r waiting <"$waiting_file" && is_running "$waiting"
}

work() {
  # Linux may share the CPU among sessions first, whatever their processes' priority is. It allows ten such changes a second.
  if has setsid && [ -w /proc/self/autogroup ]; then
    echo 19 >/proc/self/autogroup || { sleep 1; echo 19 >/proc/self/autogroup; }
  fi
  [ ! -w /proc/self/oom_score_adj ] || echo 1000 >/proc/self/oom_score_adj
  record_archives
  [ -n "$complete" ] && install_archives
}

# has_resources MIB: whether the training run fits beside the member, whose limits it shares. Only Linux reports them.
has_resources() {
  shortage=''
  if read_number /proc/meminfo MemAvailable: && [ $((number / 1024)) -lt "$1" ]; then
    shortage="less than $1 MiB of memory is available"
  fi
  if read_number /proc/self/limits 'Max processes' && [ "$number" -lt "$THREADS_MIN" ]; then
    shortage="ulimit -u allows fewer than $THREADS_MIN threads"
  fi
  if [ -r /proc/self/cgroup ]; then
    while IFS=: read -r _ controllers cgroup; do
      cgroup=${cgroup%/}
      while :; do
        check_cgroup "/sys/fs/cgroup/$controllers$cgroup" "$1"
        case $cgroup in */*) cgroup=${cgroup%/*} ;; *) break ;; esac
      done
    done </proc/self/cgroup
  fi
  [ -z "$shortage" ] || { skip "$shortage"; return 1; }
}

# check_cgroup DIRECTORY MIB: sets $shortage, for cgroup v1 or v2
check_cgroup() {
  for file in memory.max memory.high memory.limit_in_bytes; do
    read_number "$1/$file" '' || continue
    left=$number
    # The page cache does not count, because the kernel reclaims it.
    for kind in anon total_rss shmem; do
      if read_number "$1/memory.stat" "$kind "; then left=$((left - number)); fi
    done
    [ $((left / 1048576)) -ge "$2" ] || shortage="the cgroup's memory limit leaves less than $2 MiB"
  done
  if read_number "$1/pids.max" '' && [ "$number" -lt "$THREADS_MIN" ]; then
    shortage="the cgroup allows fewer than $THREADS_MIN threads"
  fi
  # A quota throttles the whole cgroup, regardless of priorities.
  if read_number "$1/cpu.max" '' || read_number "$1/cpu.cfs_quota_us" ''; then
    quota=$number
    if { read_number "$1/cpu.max" "$quota " || read_number "$1/cpu.cfs_period_us" ''; } && [ $((quota / number)) -lt "$CPUS_MIN" ]; then
      shortage="the cgroup allows fewer than $CPUS_MIN CPUs"
    fi
  fi
}

# read_number FILE PREFIX: sets $number from the line with that prefix. Fails if there is none, or it says "max" or -1.
read_number() {
  [ -r "$1" ] && number=$(sed -n "s/^$2[ ]*\([0-9][0-9]*\).*/\1/p" "$1") && [ -n "$number" ]
}
