# The image of job.yaml. Build it in your project, with the archive of `./dcore dist` unpacked to
# `dcore`, after `mvn package dependency:copy-dependencies`. The dependencies of a JUnit test must
# include junit-platform-launcher.
FROM eclipse-temurin:25.0.3_9-jdk
COPY dcore /opt/dcore
ENV PATH=/opt/dcore/bin:$PATH
# The same relative paths as in the project, so that replay commands work there.
WORKDIR /project
COPY target/dependency target/dependency
COPY target/classes target/classes
COPY target/test-classes target/test-classes
# For tests that call startJar.
COPY target/*.jar target/
COPY src/test/java src/test/java
USER 10001:10001
