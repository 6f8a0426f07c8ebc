# shellcheck shell=sh disable=SC2034 # the script that sources this file uses the variables
# Stands in for ZooKeeper's file of this name. It does not run java.env, because the member does that as its own user.
ZOOBINDIR=${ZOOBINDIR:-/opt/zookeeper/bin}
ZOOKEEPER_PREFIX=${ZOOKEEPER_PREFIX:-/opt/zookeeper}
ZOOCFGDIR=${ZOOCFGDIR:-/conf}
case ${ZOOCFG:-} in
  /*) ;;
  *) ZOOCFG=$ZOOCFGDIR/${ZOOCFG:-zoo.cfg} ;;
esac
ZOO_LOG_DIR=${ZOO_LOG_DIR:-/logs}
JAVA=/usr/local/bin/java
CLASSPATH="/opt/quorate/lib/*:/opt/quorate/tools/*${CLASSPATH:+:$CLASSPATH}"
