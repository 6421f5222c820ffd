# Runs a simulation campaign in 8 shards every night. Copy it to .github/workflows, and set FILE.
# Set the repository variables DCORE_URL and DCORE_REF to the git URL and commit of distributed-core,
# and DCORE_ARCHIVE to the URL of that commit's archive: see docs/simulator/campaigns.md.
name: simulation
on:
  workflow_dispatch:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

env:
  # A campaign runs one test. If the file has several, add its name: ShopTest.java#NAME.
  FILE: src/test/java/shop/ShopTest.java
  # The dependencies of a JUnit test must include junit-platform-launcher.
  CLASS_PATH: target/test-classes:target/classes:target/dependency/*
  ARCHIVE: ${{ vars.DCORE_ARCHIVE }}
  DCORE_URL: ${{ vars.DCORE_URL }}
  DCORE_REF: ${{ vars.DCORE_REF }}

jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: 25.0.3, cache: maven}
      - run: mkdir dcore && curl -fsSL "$ARCHIVE" | tar -xz -C dcore --strip-components 1
      - name: Install the libraries, which are not on Maven Central
        run: cd "$(mktemp -d)" && git clone -q "$DCORE_URL" . && git checkout -q "$DCORE_REF" && mvn -B -q install -Dquick
      - run: mvn -B package dependency:copy-dependencies -DskipTests
      # Each night starts at a new seed. With exec, the command receives the cancellation signal.
      - run: >-
          exec dcore/bin/dcore sim run "$FILE" --class-path "$CLASS_PATH"
          --for 30m --seed ${{ github.run_number }}00000000
          --shard ${{ matrix.shard }}/${{ strategy.job-total }} --json
          > shard-${{ matrix.shard }}.json
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: shard-*.json
          overwrite: true

  merge:
    needs: shard
    if: always()
    runs-on: ubuntu-latest
    steps:
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: 25.0.3}
      - run: mkdir dcore && curl -fsSL "$ARCHIVE" | tar -xz -C dcore --strip-components 1
      - uses: actions/download-artifact@v4
        with: {pattern: shard-*, merge-multiple: true}
      - run: dcore/bin/dcore sim merge shard-*.json
