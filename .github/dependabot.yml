# Proposes updates each week. The gate checks each one, and opens the data of every release with it.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /bench, /dist, /examples/ledger, /examples/shop]
    schedule: {interval: weekly}
    groups:
      patches:
        update-types: [patch]
    # The POMs say why these are held back.
    ignore:
      - dependency-name: com.hazelcast:*
      - dependency-name: io.grpc:*
      - dependency-name: io.prometheus:*
      - dependency-name: org.codehaus.mojo:license-maven-plugin
      - dependency-name: org.rocksdb:*
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: weekly}
