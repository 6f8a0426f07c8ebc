name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
env:
  QUORATE_ALLOW_SUDO: true
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        phase: [lint, site, modules, e2e, routines, kubernetes]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the release guard builds earlier commits
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/cache@v4
        with:
          path: ~/.cache/quorate
          key: releases-${{ matrix.phase }}-${{ hashFiles('.ci/build-releases') }}
      - name: Allow the user namespaces without which some tests are skipped
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 && unshare --map-root-user --net true
      - run: .ci/run --phase ${{ matrix.phase }}
      - name: Collect the logs of failed tests
        if: failure() || cancelled()
        run: sudo .ci/pack-logs
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.phase }}
          path: |
            **/target/surefire-reports
            /tmp/quorate-ci.*
            target/logs.tar.gz
