# shellcheck shell=bash
# Is sourced by the commands of the drop-in image that start a JVM.
set -euo pipefail
# shellcheck source=bin/lib/locale
. /opt/quorate/bin/locale.sh
ensure_usable_locale

java=/opt/java/bin/java
server=(-Dquorate.dropIn=true @/opt/quorate/server.options)

# ZooKeeper's scripts take JVM flags from these files. The image's own ZOOCFGDIR chooses nothing.
conf_dir=${ZOOCFGDIR:-/conf}
if [ "$conf_dir" = /conf ]; then conf_dir=${ZOO_CONF_DIR:-/conf}; fi
env_files=()
for file in {"$conf_dir",/opt/bitnami/zookeeper/conf}/{zookeeper-env.sh,java.env}; do
  if [ -f "$file" ]; then env_files+=("$file"); fi
done

# Runs a short command of the server's jars, without the agents and ports that are meant for the member.
helper() {
  env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS "$java" -Xmx48m -XX:TieredStopAtLevel=1 "${server[@]}" "$@"
}

can_change_user() { setpriv --reuid=1000 --regid=1000 --clear-groups true; }

# usage: restart_as_member prepare|owner [ARGUMENT...]
# Replaces this script of root by one of the member's user, and returns if it cannot. "prepare" first hands the data
# folders to that user.
restart_as_member() {
  local user added_groups
  # Root has not run the environment files, so it must not miss their flags.
  if can_change_user && user=$(helper -Dquorate.envFilesSourced=true dev.quorate.ensemble.DropIn "$1"); then
    added_groups=$(id -G | tr ' ' '\n' | sed -n '/^0$/!s/^/,/p' | tr -d '\n')
    exec setpriv "--reuid=${user%:*}" "--regid=${user#*:}" "--groups=${user#*:}$added_groups" "$0" "${@:2}"
  fi
}

# The member's user can write the environment files, so root neither runs them nor starts a JVM with their flags.
# In a container that cannot change its user, there is no other user than root.
refuse_env_files_as_root() {
  if [ ${#env_files[@]} -gt 0 ] && can_change_user 2>/dev/null; then
    echo "${env_files[0]} is never run as root, and the member's folders cannot be given to another user. Set the container's user." >&2
    exit 1
  fi
}

# usage: run_env_files prepare|owner [ARGUMENT...]
run_env_files() {
  if [ "$EUID" = 0 ] && [ ${#env_files[@]} -gt 0 ]; then
    restart_as_member "$@"
    refuse_env_files_as_root
  fi
  for file in "${env_files[@]}"; do
    if [ ! -r "$file" ]; then
      echo "User $EUID cannot read $file. Let that user read the file, which may turn security on." >&2
      exit 1
    fi
    set +eu -a
    # shellcheck source=/dev/null
    . "$file"
    set -eu +a
  done
}
