package dev.dcore.node.internal.assembly.options;

import static dev.dcore.node.internal.assembly.options.NodeOption.AUTHORITY_DIRECTORY;
import static dev.dcore.node.internal.assembly.options.NodeOption.COORDINATOR;
import static dev.dcore.node.internal.assembly.options.NodeOption.CREDENTIALS;
import static dev.dcore.node.internal.assembly.options.NodeOption.ENDPOINTS;
import static dev.dcore.node.internal.assembly.options.NodeOption.INSECURE;
import static dev.dcore.node.internal.assembly.options.NodeOption.JOIN_TOKEN;
import static dev.dcore.node.internal.assembly.options.NodeOption.JOIN_TOKEN_FILE;
import static dev.dcore.node.internal.assembly.options.NodeOption.NO_REPLICA;
import static dev.dcore.node.internal.assembly.options.NodeOption.SHARED_KEYS;

import dev.dcore.node.NodeBuilder;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options that a user has given, and the rules for combining them. Errors call each option by
/// the name that this user knows: a flag, a property or a method.
public final class NodeOptions {
  private final Map<NodeOption, Object> values = new EnumMap<>(NodeOption.class);
  private final Function<NodeOption, String> names;

  public NodeOptions(Function<NodeOption, String> names) {
    this.names = names;
  }

  /// Sets an option to a value of its [type][NodeOption#type]. Null unsets it.
  public NodeOptions set(NodeOption option, @Nullable Object value) {
    values.compute(option, (_, _) -> option.type().cast(value));
    return this;
  }

  public boolean has(NodeOption option) {
    return values.containsKey(option);
  }

  public <T> @Nullable T get(NodeOption option, Class<T> type) {
    return type.cast(values.get(option));
  }

  public @Nullable String text(NodeOption option) {
    return get(option, String.class);
  }

  public @Nullable Path path(NodeOption option) {
    return get(option, Path.class);
  }

  public boolean isOn(NodeOption option) {
    return Boolean.TRUE.equals(values.get(option));
  }

  public List<String> list(NodeOption option) {
    return List.of(Objects.requireNonNullElse(get(option, String[].class), new String[0]));
  }

  /// Rejects options that contradict each other.
  ///
  /// @throws Misconfigured for the first contradiction
  public void check() {
    boolean gossips = "gossip".equals(text(COORDINATOR));
    if (isOn(SHARED_KEYS) && !gossips) {
      throw requiresCoordinator(SHARED_KEYS, "gossip");
    }
    if (has(ENDPOINTS) && !usesServers()) {
      throw requiresCoordinator(ENDPOINTS, "etcd or zookeeper");
    }
    if (isOn(NO_REPLICA) && gossips) {
      throw new Misconfigured(
          format("%s needs a replicated store, which %s gossip lacks", NO_REPLICA, COORDINATOR),
          "remove one of them");
    }
    for (NodeOption certificate :
        List.of(CREDENTIALS, JOIN_TOKEN, JOIN_TOKEN_FILE, AUTHORITY_DIRECTORY)) {
      if (isOn(INSECURE) && has(certificate)) {
        throw new Misconfigured(
            format("%s and %s cannot be combined", INSECURE, certificate), "remove one of them");
      }
    }
  }

  /// Checks the options, and applies all that have a setter.
  ///
  /// @throws Misconfigured if they contradict each other, are incomplete, or a value is invalid
  public void applyTo(NodeBuilder node) {
    check();
    // This rule is not part of `check`, because `dcore up` can start a server itself.
    if (usesServers() && !has(ENDPOINTS)) {
      throw new Misconfigured(
          format("%s is " + text(COORDINATOR) + ", but %s is not set", COORDINATOR, ENDPOINTS),
          format("name the servers in %s", ENDPOINTS));
    }
    values.forEach(
        (option, value) ->
            Misconfigured.check(
                names.apply(option),
                () -> {
                  option.apply(node, value);
                  return node;
                }));
  }

  private boolean usesServers() {
    return "etcd".equals(text(COORDINATOR)) || "zookeeper".equals(text(COORDINATOR));
  }

  private Misconfigured requiresCoordinator(NodeOption option, String kinds) {
    return new Misconfigured(
        format("%s requires %s " + kinds, option, COORDINATOR),
        format("set %s to " + kinds + ", or remove %s", COORDINATOR, option));
  }

  private String format(String pattern, NodeOption... options) {
    return pattern.formatted(Stream.of(options).map(names).toArray());
  }
}
