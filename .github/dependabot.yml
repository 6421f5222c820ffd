# Proposes updates each week. The gate checks each one, and opens the data of every release with it.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /examples/ledger, /examples/shop]
    schedule: {interval: weekly}
    groups:
      patches:
        update-types: [patch]
    # The POMs say why these are held back. With update-types, security updates still arrive.
    ignore:
      - dependency-name: io.grpc:*
        update-types: ['version-update:semver-major', 'version-update:semver-minor', 'version-update:semver-patch']
      - dependency-name: io.prometheus:*
        update-types: ['version-update:semver-major', 'version-update:semver-minor', 'version-update:semver-patch']
      - dependency-name: org.codehaus.mojo:license-maven-plugin
        update-types: ['version-update:semver-major', 'version-update:semver-minor', 'version-update:semver-patch']
      - dependency-name: org.rocksdb:*
        update-types: ['version-update:semver-major', 'version-update:semver-minor', 'version-update:semver-patch']
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: weekly}
  # A new build of Java fails TestedJdksTest until the simulator is tested on it: see docs/internals/porting.md.
  - package-ecosystem: docker
    directories: [/deploy, /deploy/simulation]
    schedule: {interval: weekly}
    groups:
      java:
        patterns: [eclipse-temurin]
    ignore:
      - dependency-name: eclipse-temurin
        update-types: ['version-update:semver-major']
