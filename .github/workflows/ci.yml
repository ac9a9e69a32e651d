name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, tests, labs, system, packages]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # .ci/run installs Debian packages, and its tests create network namespaces and load BPF programs as root.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      # Without Git, the checkout is a tarball with no history.
      - name: Install Git
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # build-tools/compatible compiles the last release
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository # Java ignores the container's $HOME
          key: maven-${{ matrix.stage }}-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - run: .ci/run ${{ matrix.stage }}
        env:
          HOME: /root
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.stage }}
          path: |
            target/ci/*.log
            */target/surefire-reports
