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

permissions:
  contents: read

jobs:
  # The same tests as .ci/run, with a machine for each phase.
  check:
    if: github.event_name != 'schedule'
    strategy:
      fail-fast: false
      matrix:
        phase: [quick, static, computing, real-time]
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # The upgrade test builds the releases from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25.0.3
      - run: sudo --preserve-env=JAVA_HOME ./dcore check --install ${{ matrix.phase }}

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
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25.0.3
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

  # Together, the parts of soak can exceed GitHub's limit of six hours, so a job runs five.
  plan:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        run: |
          parts=$(awk '/^[a-z]/ { print $1 }' scripts/soak-parts.txt | xargs -n 5 | awk '{ printf ", \"soak %s\"", $0 }')
          echo "commands=[\"check --all static\"$parts]" >>"$GITHUB_OUTPUT"

  nightly:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.plan.outputs.commands) }}
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # The upgrade test builds the releases from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25.0.3
      # For the other builds of the JDK.
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo ln -s "$MAMBA_EXE" /usr/local/bin/micromamba
      - run: sudo --preserve-env=JAVA_HOME ./dcore ${{ matrix.command }} --install

  # Tries the engine on the newest update of JDK 25 and on the newest feature release, which may fail:
  # see docs/internals/porting.md.
  newest-jdk:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        release: ['25', latest]
    continue-on-error: ${{ matrix.release == 'latest' }}
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: newest
        uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.release == 'latest' && '>=26' || matrix.release }}
          check-latest: true
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25.0.3
      - run: ./dcore test -pl sim/scenarios -Dtest='*OtherJdksTest' -Ddcore.jdk='${{ steps.newest.outputs.path }}'
