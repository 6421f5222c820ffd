<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.dcore</groupId>
  <artifactId>dcore-parent</artifactId>
  <version>0.8.0</version>
  <packaging>pom</packaging>
  <name>distributed-core</name>
  <description>A library, server and simulator for distributed systems.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>kernel</module>
    <module>io</module>
    <module>node</module>
    <module>client</module>
    <module>sim/engine</module>
    <module>sim/scenarios</module>
    <module>adapters</module>
    <module>etcd-server</module>
    <module>integrations/postgres</module>
    <module>integrations/postgres-core</module>
    <module>cli</module>
    <module>testbed</module>
    <module>integrations/jackson</module>
    <module>integrations/spring-boot-starter</module>
    <module>integrations/vertx</module>
    <module>examples</module>
    <module>bom</module>
    <module>checks</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Entries of our jars carry this time, so that two builds of one commit give the same bytes. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The profile `lint` shows them. -->
    <maven.compiler.showWarnings>false</maven.compiler.showWarnings>
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <!-- Whatever skips the unit tests also skips the integration tests. -->
    <skipITs>${skipTests}</skipITs>
    <skipTests>${maven.test.skip}</skipTests>

    <!-- What main code uses. -->
    <jackson-jr.version>2.23.1</jackson-jr.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <!-- That of jetcd. -->
    <grpc.version>1.70.0</grpc.version>
    <gson.version>2.13.2</gson.version>
    <jspecify.version>1.0.1</jspecify.version>
    <jetcd.version>0.8.5</jetcd.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.17.2</micrometer.version>
    <netty.version>4.2.22.Final</netty.version>
    <opentelemetry-proto.version>1.9.0-alpha</opentelemetry-proto.version>
    <!-- That of Micrometer. -->
    <prometheus-client.version>1.7.0</prometheus-client.version>
    <protobuf.version>4.36.2</protobuf.version>
    <picocli.version>4.7.7</picocli.version>
    <!-- Users on musl, macOS and Windows have added this version's native library, which fails with
         the classes of version 11. -->
    <rocksdb.version>10.10.1.1</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <zookeeper.version>3.9.6</zookeeper.version>

    <!-- What tests, benchmarks and the compiler use. -->
    <aeron.version>1.49.3</aeron.version>
    <curator.version>5.9.0</curator.version>
    <!-- The last release whose open-source edition has the CP subsystem. -->
    <hazelcast.version>5.4.0</hazelcast.version>
    <errorprone.version>2.52.0</errorprone.version>
    <google-java-format.version>1.36.1</google-java-format.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jimfs.version>1.3.1</jimfs.version>
    <jgroups.version>5.5.7.Final</jgroups.version>
    <jnats.version>2.20.5</jnats.version>
    <jraft.version>1.4.1</jraft.version>
    <junit.version>6.1.3</junit.version>
    <microraft.version>0.7</microraft.version>
    <nullaway.version>0.14.3</nullaway.version>
    <postgresql.version>42.7.13</postgresql.version>
    <pekko.version>1.2.1</pekko.version>
    <ratis.version>3.2.0</ratis.version>
    <snappy.version>1.1.10.7</snappy.version>
    <surefire.version>3.6.1</surefire.version>

    <!-- The tests that run, as an expression of JUnit's tags. `./dcore check` runs the others. -->
    <groups>!(static | slow | real-time | soak-only)</groups>
    <!-- Whether a module's tests may run concurrently, with a thread for each core. -->
    <dcore.test.parallel>false</dcore.test.parallel>
    <!-- With `same_thread`, such a module still runs one class at a time, as real clocks require. -->
    <dcore.test.classes>concurrent</dcore.test.classes>
    <!-- How many JVMs run the tests of `cli` and `checks`, whose classes cannot share one concurrently. -->
    <dcore.test.forks>1</dcore.test.forks>
    <!-- Tests on a real clock need short pauses. -->
    <dcore.test.tuning>-XX:+UseG1GC</dcore.test.tuning>
    <!-- The highest JIT tier for the tests of `sim`. C2 pays off only in their long forms. -->
    <dcore.test.simTier>1</dcore.test.simTier>
    <!-- The time limit of each test. A test that ignores the interrupt is ended with its JVM. -->
    <dcore.test.limit>10m</dcore.test.limit>
    <dcore.test.jvmLimitSeconds>4800</dcore.test.jvmLimitSeconds>
    <!-- ./dcore sets the flag for huge pages where the system has them. -->
    <dcore.test.hugePages></dcore.test.hugePages>
    <!-- JDK 25 warns about native access and Unsafe, which Netty uses; tests stay silent. Without C2,
         the default code cache is too small for the simulator's copies of classes. -->
    <dcore.test.jvmFlags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf=true -Ddcore.seeds.quiet=true -Xshare:auto -XX:ReservedCodeCacheSize=240m -Xmx${dcore.test.heap} ${dcore.test.hugePages}</dcore.test.jvmFlags>
    <dcore.test.heap>2g</dcore.test.heap>
    <!-- The sources that are compiled for Java 8, because JUnit loads them on any JDK. -->
    <dcore.portable>none</dcore.portable>
    <dcore.portable.phase>none</dcore.portable.phase>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bc-jdk18on-bom</artifactId>
        <version>${bouncycastle.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-kernel</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- The contract suites, which every implementation of a port runs, and what all tests share. -->
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-kernel</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-io</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-sim-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-sim-core</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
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
        <artifactId>dcore-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-postgres</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-postgres-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-jackson</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.dcore</groupId>
        <artifactId>dcore-testbed</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-nop</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>io.microraft</groupId>
        <artifactId>microraft</artifactId>
        <version>${microraft.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.jr</groupId>
        <artifactId>jackson-jr-objects</artifactId>
        <version>${jackson-jr.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
        <exclusions>
          <!-- The text formats, which modules declare with it, are enough. -->
          <exclusion>
            <groupId>io.prometheus</groupId>
            <artifactId>prometheus-metrics-exposition-formats</artifactId>
          </exclusion>
          <!-- Percentiles of ours are computed where the metrics are collected. -->
          <exclusion>
            <groupId>org.hdrhistogram</groupId>
            <artifactId>HdrHistogram</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
        <classifier>linux64</classifier>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>

      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.jimfs</groupId>
        <artifactId>jimfs</artifactId>
        <version>${jimfs.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>${project.artifactId}</finalName>

    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>

        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
          </configuration>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <useModulePath>false</useModulePath>
              </configuration>
            </execution>
            <execution>
              <id>default-compile</id>
              <configuration>
                <excludes>${dcore.portable}</excludes>
                <implicit>none</implicit>
              </configuration>
            </execution>
            <execution>
              <id>portable</id>
              <phase>${dcore.portable.phase}</phase>
              <goals>
                <goal>compile</goal>
              </goals>
              <configuration>
                <release>8</release>
                <includes>${dcore.portable}</includes>
                <implicit>none</implicit>
                <!-- The compiler warns of the old release, and of annotations for newer ones. -->
                <showWarnings>false</showWarnings>
                <failOnWarning>false</failOnWarning>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <!-- `dcore version` reads it. -->
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>

        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <useModulePath>false</useModulePath>
            <!-- With less inlining C2 is done before the tests are. -->
            <argLine>${dcore.test.jvmFlags} ${dcore.test.tuning} -XX:FreqInlineSize=100 -XX:InlineSmallCode=600 -XX:MaxInlineLevel=6</argLine>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <environmentVariables>
              <DCORE_NO_BUILD>1</DCORE_NO_BUILD>
            </environmentVariables>
            <forkedProcessTimeoutInSeconds>${dcore.test.jvmLimitSeconds}</forkedProcessTimeoutInSeconds>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.timeout.default=${dcore.test.limit}
                junit.jupiter.execution.timeout.mode=disabled_on_debug
                junit.jupiter.execution.parallel.enabled=${dcore.test.parallel}
                junit.jupiter.execution.parallel.mode.classes.default=${dcore.test.classes}
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <useModulePath>false</useModulePath>
            <!-- It waits for servers and agents most of the time: what C2 compiles does not pay off. -->
            <argLine>${dcore.test.jvmFlags} -XX:TieredStopAtLevel=1</argLine>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <environmentVariables>
              <DCORE_NO_BUILD>1</DCORE_NO_BUILD>
            </environmentVariables>
            <forkedProcessTimeoutInSeconds>${dcore.test.jvmLimitSeconds}</forkedProcessTimeoutInSeconds>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.timeout.default=${dcore.test.limit}
                junit.jupiter.execution.timeout.mode=disabled_on_debug
                junit.jupiter.execution.parallel.enabled=${dcore.test.parallel}
                junit.jupiter.testclass.order.default=org.junit.jupiter.api.ClassOrderer$OrderAnnotation
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>

        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.3</version>
        </plugin>

        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <java>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
              </googleJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>jdk</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>distributed-core builds with JDK 25: set JAVA_HOME to one; `./dcore jdk` finds it</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- `-Dquick` builds only what runs, without the tests. -->
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <!-- Adds the benchmarks, which download the systems that they are compared with. -->
    <profile>
      <id>bench</id>
      <modules>
        <module>bench</module>
      </modules>
    </profile>
    <!-- `mvn test-compile -Plint` compiles with Error Prone, NullAway and all warnings as errors. It has
         a directory of its own, or Maven would skip the classes that a plain build has compiled. -->
    <profile>
      <id>lint</id>
      <properties>
        <!-- A pattern for the paths that Error Prone skips. NullAway runs apart, on all main code,
             because a change in one file can break its rules in another. -->
        <dcore.lint.skipped>none</dcore.lint.skipped>
        <dcore.lint.plugin>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*[/\\]generated-(test-)?sources[/\\].*</dcore.lint.plugin>
        <!-- MissingSummary: it wants a sentence before every `@return`, which would be a tautology. -->
        <!-- ArrayRecordComponent: messages carry bytes that are moved and never compared. -->
        <!-- InvalidBlockTag: it rejects the standard tag @hidden on members. -->
        <dcore.errorprone>${dcore.lint.plugin}|${dcore.lint.skipped} -Xep:NullAway:OFF -Xep:MissingSummary:OFF -Xep:ArrayRecordComponent:OFF -Xep:InvalidBlockTag:OFF</dcore.errorprone>
        <dcore.warnings>-Xlint:all,-processing,-requires-automatic,-requires-transitive-automatic,-classfile,-missing-explicit-ctor</dcore.warnings>
        <maven.compiler.showWarnings>true</maven.compiler.showWarnings>
        <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
      </properties>
      <build>
        <directory>${project.basedir}/target/lint</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs>
                      <arg>${dcore.warnings}</arg>
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                      <arg>${dcore.errorprone}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs>
                      <arg>${dcore.warnings}</arg>
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                      <arg>${dcore.errorprone}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>nullaway</id>
                  <goals>
                    <goal>compile</goal>
                  </goals>
                  <configuration>
                    <outputDirectory>${project.build.directory}/nullaway</outputDirectory>
                    <compilerArgs>
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                      <arg>${dcore.warnings}</arg>
                      <arg>${dcore.lint.plugin} -XepDisableAllChecks -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.dcore -XepOpt:NullAway:JSpecifyMode=true</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- A test that is asked for by name runs, whatever its tags, and no other does. -->
    <profile>
      <id>named</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <groups/>
        <it.test>none</it.test>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <id>named-it</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <groups/>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- Tests or installs the last build, and writes nothing that running tests or agents use. -->
    <profile>
      <id>built</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <maven.clean.skip>true</maven.clean.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <configuration>
              <skip>true</skip>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <skipMain>true</skipMain>
              <skip>true</skip>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Also writes the archive of the command to `target`. -->
    <profile>
      <id>dist</id>
      <modules>
        <module>dist</module>
      </modules>
    </profile>
    <!-- The integration tests, the benchmarks and the checks of the whole product use Linux's
         namespaces, /proc and addresses of loopback. `-P '!not-linux'` runs them anyway. -->
    <profile>
      <id>not-linux</id>
      <activation>
        <os>
          <name>!linux</name>
        </os>
      </activation>
      <properties>
        <skipITs>true</skipITs>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <excludes>
                <exclude>**/*$*</exclude>
                <exclude>dev/dcore/bench/**</exclude>
                <exclude>dev/dcore/checks/**</exclude>
              </excludes>
              <!-- Under Git Bash, picocli takes any output for a terminal. -->
              <systemPropertyVariables>
                <picocli.ansi>false</picocli.ansi>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The long forms. A module can override these. -->
    <profile>
      <id>soak</id>
      <activation>
        <property>
          <name>dcore.soak</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <dcore.test.limit>20m</dcore.test.limit>
        <dcore.test.simTier>4</dcore.test.simTier>
      </properties>
    </profile>
    <!-- Adds the jars of sources and Javadoc, which Maven Central requires. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.4.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <!-- The Javadoc plugin cannot select types by their annotations. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <skip>${maven.javadoc.skip}</skip>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>compile</classpathScope>
                  <arguments>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>${maven.multiModuleProjectDirectory}/testbed/src/main/java/dev/dcore/testbed/maven/ApiDocs.java</argument>
                    <argument>${project.build.directory}/apidocs</argument>
                    <argument>${project.basedir}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>javadoc</classifier>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <classesDirectory>${project.build.directory}/apidocs</classesDirectory>
                  <skipIfEmpty>true</skipIfEmpty>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
