# shellcheck shell=bash
# Is sourced by the commands of the drop-in image that start a JVM.
set -euo pipefail

java=/opt/java/bin/java
server=(-Dquorate.dropIn=true @/opt/quorate/server.options)

# ZooKeeper's scripts take JVM flags from these files.
for file in {"${ZOOCFGDIR:-${ZOO_CONF_DIR:-/conf}}",/opt/bitnami/zookeeper/conf}/{zookeeper-env.sh,java.env}; do
  if [ -f "$file" ]; then
    set +eu -a
    # shellcheck source=/dev/null
    . "$file"
    set -eu +a
  fi
done

# Runs a short command of the server's jars, without the agents and ports that are meant for the member.
helper() {
  env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS "$java" -Xmx48m -XX:TieredStopAtLevel=1 "${server[@]}" "$@"
}
