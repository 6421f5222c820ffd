<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.dcore</groupId>
    <artifactId>dcore-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>dcore-node</artifactId>
  <name>node</name>
  <description>What an application embeds: a member of a cluster, or a client of one.</description>

  <properties>
    <dcore.test.parallel>true</dcore.test.parallel>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-io</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.jr</groupId>
      <artifactId>jackson-jr-objects</artifactId>
    </dependency>
    <dependency>
      <groupId>com.cronutils</groupId>
      <artifactId>cron-utils</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
      <version>${prometheus-client.version}</version>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- For tests that use @DcoreCluster; a program that embeds a node does not need it. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <optional>true</optional>
    </dependency>

    <!-- To run tests of the extension within a test. -->
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-kernel</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.jimfs</groupId>
      <artifactId>jimfs</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- These tests run much code a few times: what C2 compiles does not pay off. -->
          <argLine>${dcore.test.jvmFlags} -XX:TieredStopAtLevel=1</argLine>
        </configuration>
      </plugin>
      <plugin>
        <!-- The only integration tests here are fuzzers. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>${dcore.test.jvmFlags}</argLine>
          <!-- Jazzer runs one search in a JVM, and skips the others. -->
          <reuseForks>false</reuseForks>
          <systemPropertyVariables>
            <jazzer.instrument>dev.dcore.node.**,com.fasterxml.jackson.**</jazzer.instrument>
          </systemPropertyVariables>
          <environmentVariables>
            <JAZZER_FUZZ>1</JAZZER_FUZZ>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
