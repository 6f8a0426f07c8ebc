"""Resumes a session behind two addresses that drop packets, as those of deleted Pods do."""
import socket
import sys
import time

from kazoo.client import KazooClient

member, session, password, timeout = sys.argv[1], int(sys.argv[2]), bytes.fromhex(sys.argv[3]), int(sys.argv[4]) / 1000

# Linux drops further attempts once a listener's backlog is full.
listeners = [socket.create_server(("127.0.0.1", 0), backlog=0) for _ in range(2)]
fillers = [socket.create_connection(each.getsockname()) for each in listeners]
hosts = ["%s:%d" % each.getsockname() for each in listeners] + [member]

client = KazooClient(hosts, timeout=timeout, client_id=(session, password), randomize_hosts=False)
started = time.monotonic()
client.start(timeout=60)
assert time.monotonic() - started >= 2 * timeout, "kazoo did not wait at both addresses"
assert client.client_id[0] == session, "the session has expired"
client.stop()
