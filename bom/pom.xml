<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Without a parent: a project that imports this gets our versions and no others. -->
  <groupId>dev.dcore</groupId>
  <artifactId>dcore-bom</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>bom</name>
  <description>The versions of distributed-core's libraries, which belong together.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-kernel</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-io</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-sim</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-adapters</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-jackson</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-vertx</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
