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
    <dcore.portable>**/PlatformCheck.java</dcore.portable>
    <dcore.portable.phase>compile</dcore.portable.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.testng</groupId>
      <artifactId>testng</artifactId>
      <version>7.11.0</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-sim</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-sim-engine</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Released tests compile against the types of these three with no other dependency, and the
         scenarios of dcore-sim need them. So they must stay, although the engine needs no node.

         Maven follows only the nearest path to an artifact, whatever its scope. On the plain jars, these
         exclusions would strip the libraries from a node that the program gets by a longer path. So we
         name copies of the jars, which Maven resolves separately because of their classifier. -->
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-node</artifactId>
      <version>${project.version}</version>
      <classifier>for-sim</classifier>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-io</artifactId>
      <version>${project.version}</version>
      <classifier>for-sim</classifier>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-kernel</artifactId>
      <version>${project.version}</version>
      <classifier>for-sim</classifier>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
