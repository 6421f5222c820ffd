package dev.dcore.bench.kv;

import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Provides the directories and JVM command lines for one benchmarked store and its load generator.
///
/// @param dcore locates the dcore build under test, and the scratch directory for all data
public record KvPlace(Dcore dcore, KvKind kind) {
  static final String HOST = "127.0.0.1";

  /// The JVM flags for other systems' servers and for the load process. The heap is typical of a
  /// small server, and large enough for every load. The other flags let libraries use JDK internals
  /// without warnings.
  private static final List<String> JVM =
      List.of(
          "-Xms1g",
          "-Xmx1g",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dio.netty.tryReflectionSetAccessible=true",
          "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/java.util=ALL-UNNAMED");

  /// Returns the command that runs a main class with this store's libraries.
  List<String> jvmCommand(String main, List<String> arguments) throws TestbedFailed {
    return dcore.jvm(JVM, classPath(), main, arguments);
  }

  /// Returns the command that starts the load process.
  List<String> loader(KvKind client, List<String> servers) throws TestbedFailed {
    List<String> arguments = new ArrayList<>(List.of(client.name()));
    arguments.addAll(servers);
    return jvmCommand(KvLoadMain.class.getName(), arguments);
  }

  private String classPath() throws TestbedFailed {
    return kind == KvKind.DCORE ? dcore.classPath() : dcore.peersClassPath();
  }

  /// The directory that holds all of the store's data.
  public Path home() {
    return dcore.scratch().resolve(kind.word());
  }

  /// Describes our agents in [#home], on free ports.
  List<Agent> agents() throws TestbedFailed {
    return Agent.at(dcore.root(), home(), new ThisHost(), HOST, 1, KvSystem.NODES);
  }

  Path data(int node) {
    return home().resolve("n" + node);
  }
}
