package dev.dcore.bench.resources;

import dev.dcore.bench.kv.DcoreClient;
import dev.dcore.bench.process.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// The main class of a cluster member that hosts resources for the [Restarts] benchmark. It accepts
/// three commands:
///
/// - `name` returns the node's name.
/// - `close` hands over all resources and closes the node.
/// - `exit` closes the node and exits. The benchmark uses it to end a training run, because the JVM
///   writes its startup cache on exit.
final class Member {
  static final String TYPE = "unit";
  private static final List<String> JVM =
      List.of(
          "-Xmx128m",
          "-XX:+UseSerialGC",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  private Member() {}

  /// A resource's reply to any request, which describes its current owner.
  ///
  /// @param token the fencing token, which identifies the owner
  /// @param handoverNanos the time between the resource stopping on its previous owner and starting
  ///   here, or 0 if this is its first owner
  record Owner(long token, long handoverNanos) {}

  /// A handler that times handovers. The old owner passes its stop time as the resource's state,
  /// and the new owner subtracts it from the current time. This works because processes on one host
  /// share the monotonic clock.
  private static final class HandoverTimer implements ResourceHandler {
    private final Map<String, Owner> owners = new ConcurrentHashMap<>();

    @Override
    public void start(OwnedResource resource, byte[] state) {
      long handoverNanos =
          state.length == 0 ? 0 : System.nanoTime() - ByteBuffer.wrap(state).getLong();
      owners.put(resource.name(), new Owner(resource.fencingToken(), handoverNanos));
    }

    @Override
    public byte[] stop(OwnedResource resource) {
      return ByteBuffer.allocate(Long.BYTES).putLong(System.nanoTime()).array();
    }

    @Override
    public Object handle(OwnedResource resource, ResourceRequest request) {
      return Objects.requireNonNull(owners.get(resource.name()));
    }
  }

  /// Joins the cluster, and serves commands. The arguments are this node's data directory, followed
  /// by the servers' connection details.
  public static void main(String[] arguments) throws Exception {
    Node node = DcoreClient.node(List.of(arguments), NodeBuilder::voters);
    node.awaitUp(Duration.ofSeconds(60));
    node.resources().type(TYPE, new HandoverTimer());
    Child.serve(
        line -> {
          if (!line.equals("name")) {
            node.close();
          }
          if (line.equals("exit")) {
            Thread.ofPlatform().start(() -> System.exit(0));
          }
          return node.name();
        });
  }

  /// Starts a member in a new JVM.
  ///
  /// @param connectionDetails the servers' connection details, from
  ///   [dev.dcore.bench.kv.KvSystem#connectionDetails]
  /// @param cacheFlag the JVM flag that selects a startup cache
  static Child start(Dcore dcore, List<String> connectionDetails, int number, String cacheFlag)
      throws TestbedFailed {
    List<String> flags = new ArrayList<>(JVM);
    flags.add(cacheFlag);
    List<String> arguments = new ArrayList<>(connectionDetails);
    // The first argument is the data directory, which must differ for each member.
    arguments.set(0, dcore.scratch().resolve("member-" + number).toString());
    return Child.start(
        "member " + number,
        dcore.jvm(flags, dcore.classPath(), Member.class.getName(), arguments),
        dcore.scratch().resolve("member-" + number + ".out"));
  }
}
