"""Logs in by DIGEST-MD5 to an ensemble that requires SASL: kazoo_sasl_check.py CONNECT_STRING."""
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import NoAuthError
from kazoo.security import CREATOR_ALL_ACL

LIMIT_SECONDS = 30


def client_for(hosts: str, user: str, password: str) -> KazooClient:
    return KazooClient(hosts=hosts, sasl_options={"mechanism": "DIGEST-MD5", "username": user, "password": password})


def acl_names_the_user(hosts: str) -> None:
    alice = client_for(hosts, "alice", "secret of alice")
    bob = client_for(hosts, "bob", "secret of bob")
    alice.start(timeout=LIMIT_SECONDS)
    bob.start(timeout=LIMIT_SECONDS)
    alice.create("/private", b"data", acl=CREATOR_ALL_ACL)
    assert [tuple(entry.id) for entry in alice.get_acls("/private")[0]] == [("sasl", "alice")]
    try:
        bob.get("/private")
        raise AssertionError("bob read the znode of alice")
    except NoAuthError:
        pass
    alice.stop()
    bob.stop()


def wrong_password_fails(hosts: str) -> None:
    client = client_for(hosts, "alice", "wrong")
    failed = client.handler.event_object()
    client.add_listener(lambda state: failed.set() if state == "LOST" else None)
    client.start_async()
    assert failed.wait(LIMIT_SECONDS), "the client stayed connected"
    client.stop()


if __name__ == "__main__":
    acl_names_the_user(sys.argv[1])
    wrong_password_fails(sys.argv[1])
    print("kazoo: all checks passed")
