name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: nightly
env:
  QUORATE_ALLOW_SUDO: true
jobs:
  test:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-24.04, command: .ci/sample --minutes 300}
          - {runner: ubuntu-24.04-arm, command: .ci/run --full trial}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the release guard builds an earlier commit
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Allow the user namespaces without which some tests are skipped
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 && unshare --map-root-user --net true
      - uses: mamba-org/setup-micromamba@v2 # the arm64 runner has no conda
        with:
          init-shell: none
      - name: Start from the results of earlier nights
        run: |
          if git rev-parse --quiet --verify origin/nightly-results; then
            mkdir -p .ci/logs
            git show origin/nightly-results:results.tsv >.ci/logs/results.tsv
          fi
      - run: ${{ matrix.command }}
      - name: Collect the logs of failed tests
        if: failure() || cancelled()
        run: sudo .ci/pack-logs
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.runner }}
          include-hidden-files: true
          path: |
            .ci/logs
            target/logs.tar.gz
  # The next night chooses its parts by these results. The tests themselves get no right to write.
  record:
    needs: test
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/download-artifact@v4
        with:
          name: reports-ubuntu-24.04
          path: ${{ runner.temp }}/reports
      - run: |
          git switch nightly-results || git switch --orphan nightly-results
          cp "$RUNNER_TEMP/reports/.ci/logs/results.tsv" .
          git add results.tsv
          git config user.name 'github-actions[bot]'
          git config user.email '41898282+github-actions[bot]@users.noreply.github.com'
          git commit --allow-empty --message 'Record the nightly results'
          git push origin nightly-results
