<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.dcore</groupId>
    <artifactId>dcore-parent</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>dcore-sim-core</artifactId>
  <name>sim-core</name>
  <description>The simulator as a test dependency that brings no third-party library.</description>

  <properties>
    <dcore.portable>**/Jdk.java,**/SuiteFlag.java,**/jupiter/*Engine.java,**/Takeover.java,**/jupiter/SessionListener.java,**/SimulatedTest.java,**/OnlySimulated.java,**/PlatformGuard.java</dcore.portable>
    <dcore.portable.phase>compile</dcore.portable.phase>
    <!-- All of them are in virtual time. -->
    <dcore.test.parallel>true</dcore.test.parallel>
    <!-- Pauses do not matter in virtual time, and this collector costs the least. -->
    <dcore.test.tuning>-XX:+UseSerialGC -Xms1g -XX:TieredStopAtLevel=${dcore.test.simTier}</dcore.test.tuning>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-kernel</artifactId>
    </dependency>
    <!-- For simulating members. Users who have them bring the node and its libraries. -->
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-node</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-io</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-common</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.testng</groupId>
      <artifactId>testng</artifactId>
      <version>7.11.0</version>
      <scope>provided</scope>
    </dependency>
    <!-- For @SimulatedTest and @Seeds. Users bring their own version of JUnit. -->
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <optional>true</optional>
    </dependency>

    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-kernel</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-suite</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- As for a user who has no node. -->
          <classpathDependencyExcludes>dev.dcore:dcore-node</classpathDependencyExcludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- For OtherEnginesTest. As dependencies, they would change how Surefire selects tests. -->
          <execution>
            <id>copy-engines</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>junit</groupId>
                  <artifactId>junit</artifactId>
                  <version>4.13.2</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.hamcrest</groupId>
                  <artifactId>hamcrest-core</artifactId>
                  <version>1.3</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.junit.vintage</groupId>
                  <artifactId>junit-vintage-engine</artifactId>
                  <version>${junit.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.testng</groupId>
                  <artifactId>testng</artifactId>
                  <version>7.11.0</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.jcommander</groupId>
                  <artifactId>jcommander</artifactId>
                  <version>1.83</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.junit.support</groupId>
                  <artifactId>testng-engine</artifactId>
                  <version>1.1.0</version>
                </artifactItem>
              </artifactItems>
              <stripVersion>true</stripVersion>
              <outputDirectory>${project.build.directory}/engines</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The tests of the scenarios and of the commands share its helpers. -->
          <execution>
            <id>test-support</id>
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
</project>
