#!/bin/sh
# Stands in for ZooKeeper's script of this name, which scheduled jobs run.
echo "Nothing to do: the member purges its old snapshots and logs itself, and keeps autopurge.snapRetainCount snapshots."
