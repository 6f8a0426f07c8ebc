"""Joins a group, and prints its members after each change until you press Enter."""

import sys

from kazoo.client import KazooClient


def on_change(members: list[str]) -> None:
    print("Members:", *sorted(members), flush=True)


client = KazooClient(hosts=sys.argv[1])
client.start()
try:
    # The znode goes when the session ends. A long-running program must then create it again.
    client.create(f"/examples/group/{sys.argv[2]}", ephemeral=True, makepath=True)
    client.ChildrenWatch("/examples/group", on_change)
    sys.stdin.readline()
finally:
    client.stop()
