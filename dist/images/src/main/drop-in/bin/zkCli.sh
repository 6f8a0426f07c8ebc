#!/bin/bash
# Runs ZooKeeper's own shell. With --kafka first, it has the arguments and the output of Kafka's zookeeper-shell.
# shellcheck source=dist/images/src/main/drop-in/bin/common.sh
. /opt/quorate/bin/common.sh

while [[ ${1:-} = */zkCli.sh ]]; do shift; done # see zkServer.sh
run_env_files owner "$@"

# Prints a variable, or the file that NAME_FILE names, as the inside of a JAAS string.
jaas_value() {
  local file=$1_FILE
  if [ -n "${!file:-}" ]; then cat "${!file}"; else printf %s "${!1:-}"; fi | sed 's/[\\"]/\\&/g'
}

read -ra flags <<<"${CLIENT_JVMFLAGS:-}"
if [[ $(jaas_value ZOO_ENABLE_AUTH | tr '[:upper:]' '[:lower:]') =~ ^(yes|true|1)$ ]] &&
  user=$(jaas_value ZOO_CLIENT_USER) && [ -n "$user" ]; then
  # A descriptor keeps the password out of the command line and the file system.
  exec 3<<<"Client { org.apache.zookeeper.server.auth.DigestLoginModule required
    username=\"$user\" password=\"$(jaas_value ZOO_CLIENT_PASSWORD)\"; };"
  flags=(-Djava.security.auth.login.config=file:/dev/fd/3 "${flags[@]}")
fi
# The member's variables hold the JAAS file and the TLS settings, but also its heap and its ports.
read -ra shared <<<"${KAFKA_OPTS:-} ${JVMFLAGS:-}"
for flag in "${shared[@]}"; do
  case $flag in -Dzookeeper.* | -Djute.* | -Djava.security.*) flags=("$flag" "${flags[@]}") ;; esac
done
# In its default FIPS mode, the client does not log in with DIGEST-MD5.
exec env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS "$java" @/opt/quorate/tools.options -XX:TieredStopAtLevel=1 \
  -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=WARN \
  -Dzookeeper.fips-mode=false "${flags[@]}" dev.quorate.cli.connect.DropInShell "$@"
