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

  <artifactId>dcore-kernel</artifactId>
  <name>kernel</name>
  <description>Protocols, runtime and ports; deterministic.</description>

  <properties>
    <!-- It marks @SimulatedTest. -->
    <dcore.portable>**/annotations/Api.java</dcore.portable>
    <dcore.portable.phase>compile</dcore.portable.phase>
    <!-- Each of them is a function of its own input. -->
    <dcore.test.parallel>true</dcore.test.parallel>
  </properties>

  <dependencies>
    <!-- The simulator brings the kernel into users' builds, and must bring nothing else. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <optional>true</optional>
    </dependency>

    <!-- The reference for the encoding. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <scope>test</scope>
    </dependency>

    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.jimfs</groupId>
      <artifactId>jimfs</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- For the fuzzer, the only integration test here. It searches for as long as its
             annotation says. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>${dcore.test.jvmFlags}</argLine>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.default=${dcore.test.limit}
              junit.jupiter.execution.parallel.enabled=false
              jazzer.instrument=dev.dcore.kernel.**
            </configurationParameters>
          </properties>
          <environmentVariables>
            <JAZZER_FUZZ>1</JAZZER_FUZZ>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>contract-suites</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Also with -Dmaven.test.skip (empty then), since other modules must resolve it. -->
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Users run the contract tests, so a release compiles them even with -Dquick. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <skip>false</skip>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
