package dev.dcore.cli.sim.source;

import dev.dcore.sim.campaign.seeds.Origin;
import dev.dcore.sim.loading.ExecutableJar;
import java.io.File;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Finds the executable jars that a simulated program starts with `startJar`, so that a replay can
/// check that they are unchanged.
///
/// The jars are found by scanning the program's string constants. Observing actual calls would not
/// work: different seeds may start different jars, but all shards and replays need the same list.
///
/// @param callsStartJar whether the file calls `startJar`
/// @param candidates the string constants, any of which may be the path of a jar
public record StartedJars(boolean callsStartJar, List<String> candidates) {
  public static StartedJars of(CompiledSource source) {
    boolean callsStartJar = false;
    Set<String> strings = new LinkedHashSet<>();
    for (byte[] type : source.classes()) {
      for (PoolEntry each : ClassFile.of().parse(type).constantPool()) {
        if (each instanceof StringEntry string) {
          strings.add(string.stringValue());
        } else if (each instanceof MethodRefEntry method) {
          callsStartJar |= method.name().equalsString("startJar");
        }
      }
    }
    return new StartedJars(callsStartJar, callsStartJar ? List.copyOf(strings) : List.of());
  }

  /// Returns `origin` with each jar and its libraries added. An origin is a fingerprint of the JDK
  /// and the class path, which must be the same when a run is replayed.
  public Origin addTo(Origin origin) {
    Origin result = origin;
    for (String each : candidates) {
      try {
        if (new File(each).isFile()) {
          result = result.with(ExecutableJar.read(each).classPath().files());
        }
      } catch (IllegalArgumentException _) {
        // The file is not an executable jar. If a run tries to start it, that run reports the
        // error.
      }
    }
    return result;
  }
}
