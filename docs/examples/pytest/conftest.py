"""Fixtures for tests that need ZooKeeper. quorate-server must be on the PATH."""

import subprocess
import uuid
from collections.abc import Iterator

import pytest
from kazoo.client import KazooClient


@pytest.fixture(scope="session")
def zookeeper_address() -> Iterator[str]:
    """Starts one member for all tests, and returns its host:port."""
    with subprocess.Popen(["quorate-server", "--throwaway"], stdout=subprocess.PIPE, text=True) as member:
        try:
            assert member.stdout
            address = member.stdout.readline().strip()
            assert address, "quorate-server exited: see its standard error"
            yield address
        finally:
            member.terminate()


@pytest.fixture
def zookeeper(zookeeper_address: str) -> Iterator[KazooClient]:
    """Returns a client whose root is a new znode, so that each test starts with an empty tree."""
    client = KazooClient(hosts=f"{zookeeper_address}/{uuid.uuid4()}")
    client.start()
    client.ensure_path("/")
    yield client
    client.stop()
    client.close()
