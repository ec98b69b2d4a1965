# shellcheck shell=sh
# Which commands run from the client jar (ADR 57). Sourced by the launcher and by the image's command line.

# Whether one of the arguments names a command that runs, starts, examines or restores a member. These need the server's class path.
# It works for every command, so a key with such a name only costs time.
needs_server_jars() {
  for argument in "$@"; do
    case $argument in server | demo | rehearse | doctor | debug | cluster) return 0 ;; esac
  done
  return 1
}
