package dev.dcore.node.internal.assembly.options;

import static dev.dcore.node.internal.assembly.options.Misconfigured.check;

import dev.dcore.io.internal.disk.DirectoryInUse;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts a cluster member from its `dcore.*` configuration properties, and reports startup
/// failures in terms of these properties.
public final class MemberStart {
  private static final String ANY_LOOPBACK_PORT = "127.0.0.1:0";

  /// The parent of the default data directories.
  static final Path DIRECTORIES = Path.of(".dcore");

  /// Advice appended to errors about a port or directory in use. Spring's tests often hit these,
  /// because Spring keeps several test contexts open at once.
  private static final String IN_TESTS =
      "; in tests, leave dcore.seeds, voters, name, bind and data-directory empty";

  private final NodeOptions options;
  private final Consumer<NodeBuilder> customizer;
  private final boolean inTest;
  private final List<String> voters;
  private final List<String> seeds;
  private final @Nullable Integer expect;
  private final @Nullable Path directory;
  private final @Nullable Path credentials;

  /// Prepares to start a member.
  ///
  /// @param environment a function that returns the value of an environment variable, or null if it
  ///   is not set
  /// @param testDirectory creates a directory that is deleted after the test, or null outside tests
  public MemberStart(
      StartProperties configured,
      Function<String, @Nullable String> environment,
      Consumer<NodeBuilder> customizer,
      @Nullable Supplier<Path> testDirectory) {
    StartProperties filled = AgentVariables.fill(configured, environment);
    this.options = (testDirectory == null ? filled : forTest(filled, testDirectory)).options();
    this.customizer = customizer;
    this.inTest = testDirectory != null;
    this.voters = options.list(NodeOption.VOTERS);
    this.seeds = options.list(NodeOption.SEEDS);
    this.expect = options.get(NodeOption.EXPECT, Integer.class);
    this.directory = options.path(NodeOption.DATA_DIRECTORY);
    this.credentials = options.path(NodeOption.CREDENTIALS);
    if (expect != null && expect == 0) {
      options.set(NodeOption.EXPECT, null); // The customizer chooses the voters.
    }
  }

  /// Gives a test without seeds a cluster of its own, whose data is temporary unless the test says
  /// which member it wants.
  private static StartProperties forTest(StartProperties given, Supplier<Path> directory) {
    if (!given.addresses("seeds").isEmpty()) {
      return given;
    }
    StartProperties alone =
        Stream.of("expect", "voters", "coordinator").anyMatch(given::isSet)
            ? given
            : given.with("expect", "1");
    return Stream.of("name", "bind", "data-directory", "voters").anyMatch(given::isSet)
        ? alone
        : alone
            .with("name", "local-" + UUID.randomUUID().toString().substring(0, 8))
            .with("data-directory", directory.get().toString());
  }

  public Node start() throws InterruptedException {
    options.check();
    requireMembership();
    try {
      return startOnFreePort(listenAddresses());
    } catch (IOException e) {
      throw new Misconfigured(
          "The member's directory cannot be used (" + e + ")", "check dcore.data-directory", e);
    }
  }

  private Node startOnFreePort(List<String> addresses) throws IOException, InterruptedException {
    String name = options.text(NodeOption.NAME);
    if (name != null) {
      check("dcore.name", () -> MemberName.require("a name", name));
    }
    List<Integer> ports = addresses.stream().map(MemberStart::port).toList();
    var choice = new MemberDirectory.Choice(DIRECTORIES, name, voters, ports);
    for (Iterator<String> binds = addresses.iterator(); ; ) {
      String bind = binds.next();
      MemberDirectory home =
          directory == null ? choice.byDefault(port(bind)) : choice.given(directory, port(bind));
      try {
        return start(bind, home);
      } catch (NodeFailed e) {
        // If the port, or the default directory named after it, is in use, try the next port.
        // Checking in advance would race with instances that start concurrently.
        boolean inUse =
            causedBy(e, BindException.class)
                || (name == null && directory == null && causedBy(e, DirectoryInUse.class));
        if (!inUse || !binds.hasNext()) {
          throw withAdvice(e, bind, home.path());
        }
      } catch (IllegalArgumentException e) {
        throw cannotStart(e, "correct the dcore properties, or the code that customizes the node");
      }
    }
  }

  private Node start(String bind, MemberDirectory home)
      throws NodeFailed, IOException, InterruptedException {
    Node node = builder(bind, home).start();
    try {
      home.saveName();
      return node;
    } catch (IOException e) {
      node.close();
      throw e;
    }
  }

  private static int port(String bind) {
    return check("dcore.bind", () -> NodeBuilder.listenAddress(bind)).getPort();
  }

  /// An application usually has several instances, so it is alone only if its properties say so.
  /// Otherwise each instance would grant every lock.
  private void requireMembership() {
    if (!seeds.isEmpty()) {
      return;
    }
    if (options.isOn(NodeOption.NO_REPLICA)) {
      throw new Misconfigured(
          "dcore.no-replica is set, but dcore.seeds is not",
          "join a cluster that has a replicated store, or remove dcore.no-replica");
    }
    if (expect == null && voters.isEmpty() && !options.has(NodeOption.COORDINATOR)) {
      throw new Misconfigured(
          "dcore.seeds is not set, so this instance would share nothing with others",
          "set dcore.seeds, with dcore.voters or dcore.expect for a new cluster; or dcore.expect=1"
              + " if this is the only instance");
    }
    int count = Math.max(voters.size(), Objects.requireNonNullElse(expect, 0));
    if (count > 1 && !options.has(NodeOption.BIND)) {
      throw new Misconfigured(
          (voters.size() > 1 ? "dcore.voters" : "dcore.expect")
              + " asks for "
              + count
              + " instances, but they cannot find each other",
          "set dcore.seeds");
    }
  }

  private List<String> listenAddresses() {
    String bind = options.text(NodeOption.BIND);
    if (bind != null || seeds.isEmpty()) {
      return List.of(Objects.requireNonNullElse(bind, ANY_LOOPBACK_PORT));
    }
    List<Address> parsed = check("dcore.seeds", () -> seeds.stream().map(Address::parse).toList());
    return ThisMachine.listenAddresses(parsed, ThisMachine::sourceFor);
  }

  private NodeBuilder builder(String bind, MemberDirectory home) {
    NodeBuilder node = Node.builder();
    options.applyTo(node);
    node.name(home.name()).bind(bind).dataDirectory(home.path());
    String coordinator = options.text(NodeOption.COORDINATOR);
    if (coordinator != null) {
      String[] endpoints = options.list(NodeOption.ENDPOINTS).toArray(String[]::new);
      node.coordinator(
          check("dcore.coordinator", () -> Coordinators.named(coordinator, endpoints)));
    }
    customizer.accept(node);
    return node;
  }

  /// Wraps a startup failure with advice on which properties to change. The node's own error
  /// message does not mention properties.
  private Misconfigured withAdvice(NodeFailed failure, String address, Path home) {
    String inTests = inTest ? IN_TESTS : "";
    if (causedBy(failure, DirectoryInUse.class)) {
      return new Misconfigured(
          "Another instance or test context uses the directory " + home,
          "give each its own dcore.data-directory" + inTests,
          failure);
    }
    if (causedBy(failure, BindException.class)) {
      return cannotStart(
          failure, "give each instance its own dcore.bind and dcore.admin" + inTests);
    }
    InetSocketAddress bind = NodeBuilder.listenAddress(address);
    if (bind.isUnresolved()) {
      return cannotStart(failure, "correct dcore.bind");
    }
    if (bind.getAddress().isAnyLocalAddress() && !options.has(NodeOption.ADVERTISE)) {
      return cannotStart(failure, "set dcore.advertise");
    }
    if (options.has(NodeOption.JOIN_TOKEN) && seeds.isEmpty()) {
      return cannotStart(failure, "set dcore.seeds to a member that accepts dcore.join-token");
    }
    if (!options.has(NodeOption.JOIN_TOKEN)
        && credentials != null
        && !Credentials.areIn(credentials)) {
      return cannotStart(
          failure, "set dcore.credentials to the path of a directory with PEM files");
    }
    if (!bind.getAddress().isLoopbackAddress() && lacksCertificate(home)) {
      return new Misconfigured(
          address + " is not a loopback address, and this instance has no certificate",
          "set dcore.credentials or dcore.join-token, or dcore.insecure=true on a trusted network",
          failure);
    }
    return cannotStart(failure, "check the dcore properties and the directory " + home);
  }

  private boolean lacksCertificate(Path home) {
    return !options.isOn(NodeOption.INSECURE)
        && !seeds.isEmpty()
        && credentials == null
        && !options.has(NodeOption.JOIN_TOKEN)
        && !Credentials.areIn(home.resolve(Credentials.DIRECTORY));
  }

  private static Misconfigured cannotStart(Exception failure, String remedy) {
    return new Misconfigured(
        "The member cannot start (" + failure.getMessage() + ")", remedy, failure);
  }

  private static boolean causedBy(@Nullable Throwable failure, Class<?> type) {
    return failure != null && (type.isInstance(failure) || causedBy(failure.getCause(), type));
  }
}
