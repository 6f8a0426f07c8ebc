# Publishes the tag vVERSION. See "Workflows" in CONTRIBUTING.md for the variables and secrets.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
env:
  QUORATE_ALLOW_SUDO: true
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    env:
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the release guard builds earlier commits
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          check-latest: true # the same release as the modules for arm64
          cache: maven
      - name: Check the registry and the version
        run: |
          : "${REGISTRY:?set this repository variable to the registry that receives the images}"
          version=$(sed -nE 's|^  <version>(.*)</version>|\1|p' pom.xml)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag must be v$version, as in pom.xml"; exit 1; }
      - name: Download the JDK's modules for arm64
        run: |
          . bin/lib/build-tools
          download_from_adoptium aarch64 jmods "$RUNNER_TEMP/jmods"
      - name: Allow the user namespaces without which some tests are skipped
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 && unshare --map-root-user --net true
      - run: .ci/run --release
      - name: Build, sign and push
        env:
          REGISTRY_USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
        run: |
          docker login "${REGISTRY%%/*}" --username "$REGISTRY_USERNAME" --password-stdin <<<"$REGISTRY_PASSWORD"
          sign=()
          if [ -n "$SIGNING_KEY" ]; then
            gpg --batch --import <<<"$SIGNING_KEY"
            sign=(--sign "$(gpg --list-secret-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')")
          fi
          unset REGISTRY_PASSWORD SIGNING_KEY
          bin/release --registry "$REGISTRY" --jmods "$RUNNER_TEMP/jmods" --push "${sign[@]}"
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        # A GitHub release has no folders, so an archive keeps the layout that SHA256SUMS names.
        run: |
          tar -cf release.tar -C dist/target release
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." \
            release.tar dist/target/release/{SHA256SUMS*,install.yaml,operator.yaml,*.tgz,*.tar.gz,schemas/*}
