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

  <artifactId>dcore-dist</artifactId>
  <packaging>pom</packaging>
  <name>dist</name>
  <description>The archive with the command, its libraries and the manual.</description>

  <properties>
    <!-- Whether the archive includes a Java runtime, linked from the JDK that runs Maven. -->
    <dcore.dist.runtime>false</dcore.dist.runtime>
    <!-- Whether a .zip accompanies an archive that can run on Windows. -->
    <dcore.dist.zip>true</dcore.dist.zip>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <build>
    <plugins>
      <!-- The assembly plugin can neither rewrite the manual's links nor run jlink. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="${project.basedir}/archive.xml">
                  <property name="version" value="${project.version}"/>
                  <property name="work" value="${project.build.directory}/archive"/>
                  <property name="runtime" value="${dcore.dist.runtime}"/>
                  <property name="zip" value="${dcore.dist.zip}"/>
                </ant>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Builds the command first. Without this profile the module packs the last build, and writes
         no jar that running tests or agents use. -->
    <profile>
      <id>with-cli</id>
      <activation>
        <activeByDefault>true</activeByDefault>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.dcore</groupId>
          <artifactId>dcore-cli</artifactId>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
