#!/bin/bash
# Stands in for ZooKeeper's script of this name.

# The image has the folders of many releases, so /apache-zookeeper-*/bin/zkServer.sh expands to many words.
while [[ ${1:-} = */zkServer.sh ]]; do shift; done
if [ "${1:-}" = --config ] && [ $# -gt 1 ]; then
  export ZOOCFGDIR=$2
  shift 2
fi
case ${2:-} in
  */*) ZOOCFG=$(realpath --canonicalize-missing --no-symlinks -- "$2") && export ZOOCFG ;;
  ?*) export ZOOCFG=$2 ;;
esac
# shellcheck source=dist/images/src/main/drop-in/bin/common.sh
. /opt/quorate/bin/common.sh
case ${1:-} in
  start | restart) run_env_files prepare "$1" ;;
  status | stop) run_env_files owner "$1" ;;
esac

pid_file=${ZOOPIDFILE:-/tmp/zookeeper_server.pid}
if [ ! -w "$pid_file" ] && [ ! -w "$(dirname "$pid_file")" ]; then pid_file=/tmp/zookeeper_server.pid; fi
log_file=${ZOO_LOG_DIR:-/logs}/zookeeper.out

# A container may have no process that reaps the member, which then stays a zombie.
is_running() { [ -s "$pid_file" ] && grep -qas dev.quorate.ensemble "/proc/$(<"$pid_file")/cmdline"; }

start() {
  if is_running; then echo "The member already runs as process $(<"$pid_file")." && exit 1; fi
  # The member's user may have put links at these paths, which root must not write through.
  find "$log_file" "$pid_file" -maxdepth 0 -type l -delete 2>/dev/null || true
  # The loop below may read the log before the background process has emptied it.
  if ! { mkdir -p "$(dirname "$log_file")" && : >"$log_file"; } 2>/dev/null; then
    echo -n "User $EUID cannot write $log_file"
    log_file=$(mktemp --suffix=.out)
    echo ", so the member logs to $log_file"
  fi
  nohup /opt/quorate/bin/start >"$log_file" 2>&1 </dev/null &
  echo $! >"$pid_file"
  until grep -qs 'binding to port' "$log_file" || helper dev.quorate.ensemble.DropIn status >/dev/null; do
    if ! kill -0 $! 2>/dev/null; then cat "$log_file" && echo "Starting zookeeper ... FAILED TO START" && exit 1; fi
    sleep 0.5
  done
  echo "Starting zookeeper ... STARTED"
}

stop() {
  if ! is_running; then echo "Stopping zookeeper ... no zookeeper to stop (see $pid_file)" && return; fi
  kill "$(<"$pid_file")"
  while is_running; do sleep 0.1; done
  rm "$pid_file"
  echo "Stopping zookeeper ... STOPPED"
}

case ${1:-} in
  start-foreground) exec /opt/quorate/bin/start ;;
  status) helper dev.quorate.ensemble.DropIn status ;;
  version) exec /opt/quorate/bin/quorate --version ;;
  start) start ;;
  stop) stop ;;
  restart) stop; start ;;
  *) echo "usage: zkServer.sh [--config FOLDER] start|start-foreground|stop|restart|status|version [FILE]" >&2 && exit 2 ;;
esac
