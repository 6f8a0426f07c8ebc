# The tests of kazoo, which run against three servers. See docs/internals/testing.md#conformance.
name: kazoo
runner: PYTEST
prefix: kazoo.tests

parts:
  kazoo:
    - test_barrier
    - test_build
    - test_cache
    - test_client
    - test_connection
    - test_counter
    - test_election
    - test_eventlet_handler
    - test_gevent_handler
    - test_interrupt
    - test_lease
    - test_lock
    - test_partitioner
    - test_party
    - test_queue
    - test_sasl
    - test_watchers

differences:
  - row: "`0.0.0.0` as a new member's host"
    failure: server.100=0.0.0.0
    tests:
      - test_client#TestReconfig.test_add_remove_observer

exclusions:
  - reason: Need a KDC, and Python's bindings for Kerberos.
    failure: Kerberos support not available
    tests:
      - test_sasl#TestSASLGSSAPIAuthentication.test_connect_gssapi_auth
      - test_sasl#TestSASLGSSAPIAuthentication.test_invalid_gssapi_auth

leftOut:
  - reason: Need no server.
    classes:
      [test_exceptions, test_hosts, test_paths, test_retry, test_security, test_selectors_select,
       test_threading_handler, test_utils]
