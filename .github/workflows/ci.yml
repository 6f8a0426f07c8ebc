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
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Allow the user namespaces without which some tests are skipped
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 && unshare --map-root-user --net true
      - run: .ci/run
      - name: Collect the logs of failed tests
        if: failure() || cancelled()
        run: sudo .ci/pack-logs
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: |
            **/target/surefire-reports
            .ci/logs
            target/logs.tar.gz
          include-hidden-files: true
