"""Exercises kazoo over mutual TLS: kazoo_tls_check.py CONNECT_STRING, with the certificates in the working directory."""
import sys

from kazoo.client import KazooClient

LIMIT_SECONDS = 30


def main(hosts: str) -> None:
    client = KazooClient(hosts=hosts, use_ssl=True, ca="ca.crt", certfile="tls.crt", keyfile="tls.key")
    client.start(timeout=LIMIT_SECONDS)
    data = b"more than one TLS record " * 4000
    client.create("/kazoo", data)
    assert client.get("/kazoo")[0] == data
    client.stop()
    client.close()
    print("kazoo: all checks passed")


if __name__ == "__main__":
    main(sys.argv[1])
