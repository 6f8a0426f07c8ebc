#!/bin/bash
# Runs ZooKeeper's own shell.
# shellcheck source=images/src/main/drop-in/bin/common.sh
. /opt/quorate/bin/common.sh

while [[ ${1:-} = */zkCli.sh ]]; do shift; done # see zkServer.sh
read -ra flags <<<"${CLIENT_JVMFLAGS:-}"
# The member's variables hold the JAAS file and the TLS settings, but also its heap and its ports.
read -ra shared <<<"${KAFKA_OPTS:-} ${JVMFLAGS:-}"
for flag in "${shared[@]}"; do
  case $flag in -Dzookeeper.* | -Djute.* | -Djava.security.*) flags=("$flag" "${flags[@]}") ;; esac
done
exec env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS "$java" @/opt/quorate/tools.options -XX:TieredStopAtLevel=1 \
  -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=WARN \
  "${flags[@]}" org.apache.zookeeper.ZooKeeperMain "$@"
