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

  <artifactId>dcore-examples</artifactId>
  <name>examples</name>
  <description>Opens the examples in an IDE. They run from their sources, and are never installed.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-node</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The examples share the unnamed package here, so their classes need distinct names.
           `shop` and `ledger` are Spring projects of their own, and `queue` is a script. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>api</source>
                <source>chat</source>
                <source>ops</source>
                <source>pipeline</source>
                <source>redis</source>
                <source>webhooks</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Plain javac, as when an example runs: the product's lint rules are not for short programs. -->
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <failOnWarning>false</failOnWarning>
          <annotationProcessorPaths combine.self="override"/>
        </configuration>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.self="override">
                <arg>-Xlint:deprecation</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>nullaway</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
