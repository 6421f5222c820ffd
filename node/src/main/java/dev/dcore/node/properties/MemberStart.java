package dev.dcore.node.properties;

import static dev.dcore.node.properties.Misconfigured.check;

import dev.dcore.io.identity.Credentials;
import dev.dcore.io.persistence.DirectoryInUse;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.cluster.MemberName;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a cluster member from its `dcore.*` configuration properties, and reports startup
/// failures in terms of these properties.
public final class MemberStart {
  private static final Logger LOG = LoggerFactory.getLogger(MemberStart.class);

  private static final String ANY_LOOPBACK_PORT = "127.0.0.1:0";

  /// The parent of the default data directories.
  static final Path DIRECTORIES = Path.of(".dcore");

  /// Advice appended to errors about a port or directory in use. Tests often hit these, because
  /// Spring keeps several test contexts open at once.
  private static final String IN_TESTS =
      "; in tests, leave dcore.seeds, dcore.name, dcore.bind and dcore.data-directory empty";

  /// The settings that must be unique to each instance, even if all instances have the same
  /// properties.
  private record InstanceSettings(String bind, String name, Path directory) {}

  private final StartProperties properties;
  private final Consumer<NodeBuilder> customizer;
  private final TemporaryDirectory temporary;
  private final List<String> seeds;
  private final @Nullable Integer expect;
  private final @Nullable Path directory;
  private final @Nullable Path credentials;

  /// Prepares to start a member.
  ///
  /// @param environment a function that returns the value of an environment variable, or null if it
  ///   is not set
  public MemberStart(
      StartProperties configured,
      Function<String, @Nullable String> environment,
      Consumer<NodeBuilder> customizer,
      TemporaryDirectory temporary) {
    this.properties = AgentVariables.fill(configured, environment);
    this.customizer = customizer;
    this.temporary = temporary;
    this.seeds = properties.addresses("seeds");
    this.expect = properties.get("expect", Integer::valueOf);
    this.directory = properties.path("data-directory");
    this.credentials = properties.path("credentials");
  }

  public Node start() throws InterruptedException {
    requireConsistent();
    if (seeds.isEmpty() && expect == null && usesRaft()) {
      LOG.warn(
          "dcore.seeds and dcore.expect are not set, so this instance is a cluster of its own");
    }
    for (Iterator<String> binds = listenAddresses().iterator(); ; ) {
      InstanceSettings settings = settingsFor(binds.next());
      try {
        return builder(settings).start();
      } catch (NodeFailed e) {
        // If the port, or the default directory named after it, is in use, try the next port.
        // Checking in advance would race with instances that start concurrently.
        boolean usesDefaultDirectory = properties.text("name") == null && directory == null;
        boolean inUse =
            causedBy(e, BindException.class)
                || (usesDefaultDirectory && causedBy(e, DirectoryInUse.class));
        if (!inUse || !binds.hasNext()) {
          throw withAdvice(e, settings);
        }
      } catch (IllegalArgumentException e) {
        throw cannotStart(e, "correct the dcore properties, or the code that customizes the node");
      }
    }
  }

  private void requireConsistent() {
    boolean seeded = !seeds.isEmpty();
    boolean noReplica = properties.flag("no-replica");
    if (noReplica && (!seeded || "gossip".equals(properties.keyword("coordinator")))) {
      throw new Misconfigured(
          "dcore.no-replica is set, but "
              + (seeded ? "gossip has no replicated store" : "dcore.seeds is not"),
          "join a cluster that has a replicated store, or remove dcore.no-replica");
    }
    if (seeded && expect == null && usesRaft() && !noReplica) {
      throw new Misconfigured(
          "dcore.seeds is set, but dcore.expect is not",
          "set dcore.expect to the number of instances that bootstrap the cluster");
    }
    if (!seeded && expect != null && expect > 1 && properties.text("bind") == null) {
      throw new Misconfigured(
          "dcore.expect is " + expect + ", but the instances cannot find each other",
          "set dcore.seeds");
    }
    boolean external =
        Stream.of("etcd", "zookeeper").anyMatch(it -> it.equals(properties.keyword("coordinator")));
    if (external == properties.addresses("endpoints").isEmpty()) {
      throw new Misconfigured(
          "dcore.coordinator is "
              + properties.keyword("coordinator")
              + (external ? ", but dcore.endpoints is not set" : ", but dcore.endpoints is set"),
          "set dcore.endpoints if and only if the coordinator is etcd or zookeeper");
    }
    if (properties.flag("shared-keys") && !"gossip".equals(properties.keyword("coordinator"))) {
      throw new Misconfigured(
          "dcore.shared-keys is set, but dcore.coordinator is " + properties.keyword("coordinator"),
          "set dcore.coordinator to gossip, or remove dcore.shared-keys");
    }
    if (properties.flag("insecure")
        && (credentials != null || properties.text("join-token") != null)) {
      throw new Misconfigured(
          "dcore.insecure contradicts dcore.credentials and dcore.join-token",
          "remove dcore.insecure, or remove dcore.credentials and dcore.join-token");
    }
  }

  private boolean usesRaft() {
    return !properties.isSet("coordinator");
  }

  private List<String> listenAddresses() {
    String bind = properties.text("bind");
    if (bind != null || seeds.isEmpty()) {
      return List.of(Objects.requireNonNullElse(bind, ANY_LOOPBACK_PORT));
    }
    List<Address> parsed = check("dcore.seeds", () -> seeds.stream().map(Address::parse).toList());
    return ThisMachine.listenAddresses(parsed, ThisMachine::sourceFor);
  }

  private InstanceSettings settingsFor(String bind) {
    String configured = properties.text("name");
    if (configured == null
        && directory == null
        && properties.text("bind") == null
        && seeds.isEmpty()) {
      LOG.warn("dcore.data-directory is not set, so the data is deleted at shutdown");
      String unique = UUID.randomUUID().toString().substring(0, 8);
      return new InstanceSettings(bind, "local-" + unique, temporary.path());
    }
    int port = check("dcore.bind", () -> NodeBuilder.listenAddress(bind)).getPort();
    String name =
        configured != null ? configured : ThisMachine.hostName() + (port == 0 ? "" : "-" + port);
    check("dcore.name", () -> MemberName.require("a name", name));
    return new InstanceSettings(
        bind, name, directory == null ? DIRECTORIES.resolve(name) : directory);
  }

  private NodeBuilder builder(InstanceSettings settings) {
    NodeBuilder node =
        Node.builder()
            .name(settings.name())
            .bind(settings.bind())
            .dataDirectory(settings.directory())
            .insecure(properties.flag("insecure"));
    set("transport", properties.keyword("transport"), it -> node.transport(transport(it)));
    set(
        "cluster",
        properties.text("cluster"),
        it -> node.cluster(MemberName.require("a label", it)));
    set("seeds", seeds.toArray(String[]::new), node::seeds);
    set("advertise", properties.text("advertise"), node::advertise);
    set("storage-engine", properties.keyword("storage-engine"), node::storageEngine);
    set("tags", properties.tags(), it -> node.tags(Metadata.of(it).asMap()));
    set(
        "temporary",
        properties.get("temporary", StartProperties::temporary),
        it -> it.map(node::temporary));
    // The first call only validates the address.
    set("admin", properties.text("admin"), NodeBuilder::listenAddress);
    set("admin", properties.text("admin"), node::admin);
    set("credentials", credentials, node::credentials);
    set("join-token", properties.text("join-token"), node::joinToken);
    set(
        "stop-timeout",
        properties.get("stop-timeout", StartProperties::duration),
        node::stopTimeout);
    int voters = Objects.requireNonNullElse(expect, usesRaft() ? 1 : 0);
    set("expect", voters == 0 ? null : voters, node::expect);
    String[] endpoints = properties.addresses("endpoints").toArray(String[]::new);
    set(
        "coordinator",
        usesRaft() ? null : properties.keyword("coordinator"),
        it -> node.coordinator(Coordinators.named(it, endpoints)));
    set("shared-keys", properties.flag("shared-keys"), node::sharedKeys);
    if (properties.flag("lasting")) {
      node.lasting();
    }
    if (properties.flag("no-replica")) {
      node.withoutReplica();
    }
    customizer.accept(node);
    return node;
  }

  private static TransportKind transport(String name) {
    return Stream.of(TransportKind.values())
        .filter(each -> each.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "it must be one of " + List.of(TransportKind.values())));
  }

  private static <T> void set(String property, @Nullable T value, Function<T, Object> setter) {
    if (value != null) {
      check("dcore." + property, () -> setter.apply(value));
    }
  }

  /// Wraps a startup failure with advice on which properties to change. The node's own error
  /// message does not mention properties.
  private Misconfigured withAdvice(NodeFailed failure, InstanceSettings settings) {
    if (causedBy(failure, DirectoryInUse.class)) {
      return new Misconfigured(
          "Another instance or test context uses the directory " + settings.directory(),
          "give each its own dcore.data-directory" + IN_TESTS,
          failure);
    }
    if (causedBy(failure, BindException.class)) {
      return cannotStart(
          failure, "give each instance its own dcore.bind and dcore.admin" + IN_TESTS);
    }
    InetSocketAddress bind = NodeBuilder.listenAddress(settings.bind());
    if (bind.isUnresolved()) {
      return cannotStart(failure, "correct dcore.bind");
    }
    if (bind.getAddress().isAnyLocalAddress() && properties.text("advertise") == null) {
      return cannotStart(failure, "set dcore.advertise");
    }
    if (properties.text("join-token") != null && seeds.isEmpty()) {
      return cannotStart(failure, "set dcore.seeds to a member that accepts dcore.join-token");
    }
    if (properties.text("join-token") == null
        && credentials != null
        && !Credentials.areIn(credentials)) {
      return cannotStart(
          failure, "set dcore.credentials to the path of a directory with PEM files");
    }
    if (!bind.getAddress().isLoopbackAddress() && lacksCertificate(settings)) {
      return new Misconfigured(
          settings.bind() + " is not a loopback address, and this instance has no certificate",
          "set dcore.credentials or dcore.join-token, or dcore.insecure=true on a trusted network",
          failure);
    }
    return cannotStart(
        failure, "check the dcore properties and the directory " + settings.directory());
  }

  private boolean lacksCertificate(InstanceSettings settings) {
    return !properties.flag("insecure")
        && !seeds.isEmpty()
        && credentials == null
        && properties.text("join-token") == null
        && !Credentials.areIn(settings.directory().resolve(Credentials.DIRECTORY));
  }

  private static Misconfigured cannotStart(Exception failure, String remedy) {
    return new Misconfigured(
        "The member cannot start (" + failure.getMessage() + ")", remedy, failure);
  }

  private static boolean causedBy(@Nullable Throwable failure, Class<?> type) {
    return failure != null && (type.isInstance(failure) || causedBy(failure.getCause(), type));
  }
}
