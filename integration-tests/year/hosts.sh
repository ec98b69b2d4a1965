# shellcheck shell=bash
# Stand-ins for ssh and systemd: the host NAME is the folder $WORK/NAME. INSTALL_MEMBER names the real script.

running() { [ -f "$WORK/$1.pid" ] && ps -o stat= -p "$(<"$WORK/$1.pid")" | grep -qv Z; }

start() {
  [ ! -f "$WORK/$1.log" ] || cat "$WORK/$1.log" >>"$WORK/$1.earlier"
  : >"$WORK/$1.log"
  (holdfast server --config-file "$WORK/$1/holdfast.yaml" </dev/null >>"$WORK/$1.log" 2>&1 & echo $! >"$WORK/$1.pid")
}

stop() { # stop HOST [SIGNAL]
  ! running "$1" || kill "-${2:-TERM}" "$(<"$WORK/$1.pid")" || ! running "$1"
  while running "$1"; do sleep 0.2; done
  rm -f "$WORK/$1.pid"
}

ready() {
  local end=$((SECONDS + 280))
  until grep -q 'ready to serve' "$WORK/$1.log"; do
    running "$1" && [ "$SECONDS" -lt "$end" ] || { cat "$WORK/$1.log" >&2; return 1; }
    sleep 0.5
  done
}

runuser() { "${@:4}"; }

systemctl() {
  [ "$1" = start ] || stop "$host"
  case $1 in start | restart) start "$host" && ready "$host" ;; esac
}

# The manual copies in the background, so a failure is noted in a file.
ssh() (
  host=${1#root@} command=${*:2}
  if [ "$command" = /usr/share/holdfast/install-member ]; then
    "$INSTALL_MEMBER" "$WORK/$host" && { running "$host" || systemctl start; } || echo "copy to $host" >>"$WORK/failures"
  elif [ "$command" = '/usr/share/holdfast/install-member --export' ]; then
    "$INSTALL_MEMBER" --export "$WORK/$host"
  else
    eval "${command//\/var\/lib\/holdfast/$WORK/$host}"
  fi
)

refused() { # refused PATTERN COMMAND...
  local output
  if output=$("${@:2}" 2>&1); then echo "not refused: ${*:2}: $output" >&2; return 1; fi
  grep -E -- "$1" <<<"$output" || { echo "expected /$1/ in: $output" >&2; return 1; }
}
