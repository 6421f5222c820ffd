<?xml version="1.0" encoding="UTF-8"?>
<!-- Packs what the module cli has built into the root's `target`. pom.xml runs this file, and sets the
     properties `version`, `work`, `runtime` and `zip`. -->
<project name="archive" default="archive">
  <property name="root" location=".."/>
  <property name="top" value="dcore-${version}"/>
  <property name="content" location="${work}/${top}"/>
  <!-- Modes are not read from the files: they would depend on the system and its umask. -->
  <property name="programs"
            value="*/bin/dcore */runtime/bin/* */runtime/lib/jspawnhelper */runtime/lib/jexec"/>

  <target name="archive" depends="content, notices, runtime, tar, zip">
    <delete dir="${work}"/>
  </target>

  <target name="content">
    <available property="built" file="${root}/cli/target/lib/dcore-cli.jar"/>
    <fail unless="built" message="the command is not built: run mvn package -Dquick -Pdist"/>
    <delete dir="${work}"/>
    <mkdir dir="${root}/target"/>
    <copy todir="${content}">
      <fileset dir="${root}" includes="LICENSE SECURITY.md deploy/** docs/images/**"/>
      <fileset dir="${root}/cli/src/dist" includes="bin/**"/>
    </copy>
    <copy file="README.txt" tofile="${content}/README.md"/>
    <copy todir="${content}/lib">
      <fileset dir="${root}/cli/target/lib" includes="*.jar"/>
      <fileset dir="${root}/cli/src/main/resources/dev/dcore/cli" includes="*.flags"/>
    </copy>
    <!-- Where releases up to 0.3 have the unit. -->
    <copy file="${root}/deploy/systemd/dcore.service" todir="${content}/systemd"/>
    <!-- The archive has no sources, so links to them become plain text. Links to its files stay. -->
    <copy file="${root}/CHANGELOG.md" todir="${content}" encoding="UTF-8">
      <filterchain>
        <replaceregex pattern="\[([^\]\[]+)\]\((?!docs|deploy|#)[^)]*\)" replace="\1" flags="g"/>
      </filterchain>
    </copy>
    <copy todir="${content}/docs" encoding="UTF-8">
      <fileset dir="${root}/docs" includes="*.md"/>
      <filterchain>
        <replaceregex pattern="\[([^\]\[]+)\]\(\.\./(?!deploy|CHANGELOG)[^)]*\)" replace="\1" flags="g"/>
      </filterchain>
    </copy>
    <copy todir="${content}/docs" encoding="UTF-8">
      <fileset dir="${root}/docs" includes="*/*.md"/>
      <filterchain>
        <replaceregex pattern="\[([^\]\[]+)\]\(\.\./\.\./(?!deploy|CHANGELOG)[^)]*\)" replace="\1" flags="g"/>
      </filterchain>
    </copy>
    <copy todir="${content}/docs" encoding="UTF-8">
      <fileset dir="${root}/docs" includes="*/*/*.md"/>
      <filterchain>
        <replaceregex pattern="\[([^\]\[]+)\]\((\.\./){3}(?!deploy|CHANGELOG)[^)]*\)" replace="\1" flags="g"/>
      </filterchain>
    </copy>
  </target>

  <!-- `licenses` has the texts that the jars lack. The others come from the jars. -->
  <target name="notices">
    <copy file="${root}/cli/target/notices/THIRD-PARTY.txt" todir="${content}"/>
    <copy todir="${content}">
      <fileset dir="." includes="licenses/**"/>
    </copy>
    <exec executable="${java.home}/bin/java" failonerror="true">
      <arg file="${root}/testbed/src/main/java/dev/dcore/testbed/maven/JarLicenses.java"/>
      <arg file="${content}/lib"/>
      <arg file="${content}/licenses"/>
    </exec>
  </target>

  <target name="runtime" if="${runtime}">
    <condition property="system" value="windows">
      <os family="windows"/>
    </condition>
    <condition property="system" value="macos">
      <os family="mac"/>
    </condition>
    <condition property="system" value="linux" else="${os.name}">
      <os name="Linux"/>
    </condition>
    <!-- As `uname -m` says it. -->
    <condition property="processor" value="x86_64" else="${os.arch}">
      <os arch="amd64"/>
    </condition>
    <property name="platform" value="-${system}-${processor}"/>
    <exec executable="${java.home}/bin/jlink" failonerror="true">
      <!-- Applications and simulated programs may use all of Java SE, in any locale. -->
      <arg line="--add-modules java.se,jdk.charsets,jdk.localedata,jdk.httpserver,jdk.zipfs"/>
      <!-- Sockets, DNS, authentication, and what Netty and signal handlers need. -->
      <arg line="--add-modules jdk.net,jdk.naming.dns,jdk.crypto.cryptoki,jdk.security.auth"/>
      <arg line="--add-modules jdk.security.jgss,jdk.unsupported"/>
      <!-- Diagnostics: JMX, Flight Recorder, jcmd and debuggers. -->
      <arg line="--add-modules jdk.management.agent,jdk.management.jfr,jdk.jcmd,jdk.jdwp.agent"/>
      <!-- The launchers prefer this runtime to an installed JDK, so it must compile sources too. -->
      <arg line="--add-modules jdk.compiler"/>
      <!-- Classes keep their line numbers for stack traces, and stay uncompressed to load faster. -->
      <arg line="--no-header-files --no-man-pages --output"/>
      <arg file="${content}/runtime"/>
    </exec>
    <!-- The default CDS archives. jlink would omit the one for compact headers, which agents use. -->
    <exec executable="${content}/runtime/bin/java" failonerror="true">
      <arg line="-Xshare:dump"/>
    </exec>
    <exec executable="${content}/runtime/bin/java" failonerror="true">
      <arg line="-Xshare:dump -XX:+UseCompactObjectHeaders"/>
    </exec>
    <!-- 11 MB that only the compiler's option `release` reads. -->
    <delete file="${content}/runtime/lib/ct.sym"/>
  </target>

  <target name="name">
    <property name="platform" value=""/>
    <property name="archive" location="${root}/target/${top}${platform}"/>
    <condition property="zip.wanted">
      <and>
        <istrue value="${zip}"/>
        <or>
          <isfalse value="${runtime}"/>
          <os family="windows"/>
        </or>
      </and>
    </condition>
  </target>

  <!-- Root restores the owner that an archive records. -->
  <target name="tar" depends="name">
    <delete file="${archive}.tar.gz"/>
    <tar destfile="${archive}.tar.gz" compression="gzip" longfile="posix">
      <tarfileset dir="${work}" includes="${top}/**" excludes="${programs}" uid="0" gid="0"/>
      <tarfileset dir="${work}" includes="${programs}" filemode="755" uid="0" gid="0"/>
    </tar>
  </target>

  <target name="zip" depends="name" if="zip.wanted">
    <delete file="${archive}.zip"/>
    <zip destfile="${archive}.zip">
      <zipfileset dir="${work}" includes="${top}/**" excludes="${programs}"/>
      <zipfileset dir="${work}" includes="${programs}" filemode="755"/>
    </zip>
  </target>
</project>
