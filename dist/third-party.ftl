Third-party notices

The directory lib contains the libraries below. Their sources are on Maven
Central, under the same coordinates. The text of the Apache License 2.0 is in
LICENSE, and the other licences and notices are in the directory licenses. A
Java runtime, if the archive has one, has its own in runtime/legal.

Only picocli is modified: its class files have stack maps and a later version
number, so that the JVM can cache them. Its file name ends in -stackmaps.jar.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
  ${entry.getValue()?join("; ")}
<#if library.url??>
  ${library.url}
</#if>
</#list>
