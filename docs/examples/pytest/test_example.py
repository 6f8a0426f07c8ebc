"""Tests that use the fixtures of conftest.py."""

import pytest
from kazoo.client import KazooClient


@pytest.mark.parametrize("value", [b"one", b"two"])
def test_each_test_has_its_own_tree(zookeeper: KazooClient, value: bytes) -> None:
    assert zookeeper.get_children("/") == []
    zookeeper.create("/config", value)
    assert zookeeper.get("/config")[0] == value


def test_lock_has_one_holder(zookeeper: KazooClient) -> None:
    with zookeeper.Lock("/lock"):
        assert not zookeeper.Lock("/lock").acquire(blocking=False)
