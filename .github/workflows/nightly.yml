name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  QUORATE_ALLOW_SUDO: true
jobs:
  parts:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "names=$(.ci/run --parts | jq -cRn '[inputs]')" >>"$GITHUB_OUTPUT"
  full:
    needs: parts
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
        runner: [ubuntu-24.04]
        include:
          - {part: trial, runner: ubuntu-24.04-arm}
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
      - name: Allow the user namespaces without which some tests are skipped
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 && unshare --map-root-user --net true
      - uses: mamba-org/setup-micromamba@v2 # the arm64 runner has no conda
        with:
          init-shell: none
      - name: Run the part
        run: |
          .ci/run --full "$PART" && exit
          [ $? = 3 ] || exit 1
          echo "::warning title=$PART::A duration was missed, which a shared runner can cause. All results were right."
        env:
          PART: ${{ matrix.part }}
      - name: Collect the logs of failed tests
        if: failure() || cancelled()
        run: sudo .ci/pack-logs
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.part }}-${{ matrix.runner }}
          path: |
            **/target/surefire-reports
            **/target/durations.txt
            target/logs.tar.gz
  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Simulate 1,000 seeds that no earlier night has run
        run: |
          first=$((1000000000 + GITHUB_RUN_NUMBER * 1000))
          bin/simulate --seeds "$first..$((first + 999))" --threads 3 --keep-going --report
