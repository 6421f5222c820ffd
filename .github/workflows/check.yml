# Runs the gate and the plain Maven build for each push and pull request, and the long forms of the
# tests every night. The gate and the long forms install what the tests need, and run as root, which
# network namespaces require.
name: check
on:
  push:
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: '17 2 * * *'

jobs:
  check:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds the releases from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: sudo --preserve-env=JAVA_HOME .ci/run

  maven:
    if: github.event_name != 'schedule'
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # As on a laptop, where a test is skipped if its program is missing. Real sockets and files are
      # what differs between systems, so their tests run too.
      - run: CI=false mvn -B verify --fail-at-end '-Dgroups=!(static | slow | soak-only)' -Ddcore.test.classes=same_thread -DskipITs
      - run: mvn -B install -Prelease,dist -DskipTests -Ddcore.dist.runtime=true
      - name: Unpack the archive
        run: mkdir archive && tar -xzf target/dcore-*.tar.gz -C archive --strip-components 1
      - name: Run a cluster from the archive
        if: runner.os != 'Windows'
        working-directory: archive
        run: |
          /bin/bash bin/dcore up --detach
          /bin/bash bin/dcore kv put greeting hello
          /bin/bash bin/dcore down
      - name: Run a cluster from the archive, on Windows
        if: runner.os == 'Windows'
        working-directory: archive
        shell: cmd
        run: call bin\dcore.cmd up --detach && call bin\dcore.cmd kv put greeting hello && call bin\dcore.cmd down

  soak:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds the releases from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: sudo --preserve-env=JAVA_HOME ./dcore check --install --all static
      - run: sudo --preserve-env=JAVA_HOME ./dcore soak --install
