package dev.dcore.node.internal.assembly.options;

import static dev.dcore.node.internal.assembly.options.Misconfigured.check;

import dev.dcore.kernel.transport.Address;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Creates and connects a client as configured by the `dcore.client.*` properties. It rejects
/// incomplete or contradictory properties with a message that says how to fix them.
public final class ClientStart {
  private static final List<String> SHARED_WITH_MEMBERS =
      List.of("insecure", "name", "stop-timeout");

  private ClientStart() {}

  public static DcoreClient start(StartProperties properties) {
    requireNoMemberProperties(properties);
    String name = properties.text("name");
    DcoreClient client = connect(properties);
    try {
      return name == null ? client : check("dcore.name", () -> client.withName(name));
    } catch (Misconfigured e) {
      client.close();
      throw e;
    }
  }

  private static void requireNoMemberProperties(StartProperties properties) {
    String names =
        StartProperties.NAMES.stream()
            .filter(name -> !name.startsWith("client.") && !SHARED_WITH_MEMBERS.contains(name))
            .filter(properties::isSet)
            .sorted()
            .map(name -> "dcore." + name)
            .collect(Collectors.joining(", "));
    if (!names.isEmpty()) {
      throw new Misconfigured(
          "dcore.client makes this instance a client, but only a member can use " + names,
          "remove either dcore.client or " + names);
    }
  }

  private static DcoreClient connect(StartProperties properties) {
    Path directory = properties.path("client.directory");
    if (directory == null) {
      return connectToAgents(properties);
    }
    if (Stream.of("client.agents", "client.token", "client.authority")
        .anyMatch(properties::isSet)) {
      throw new Misconfigured(
          "dcore.client.directory already supplies the agents and their tokens",
          "remove either dcore.client.directory or the other dcore.client properties");
    }
    try {
      return DcoreClient.connect(directory);
    } catch (IOException e) {
      throw connectionFailure(e, "start the agents, or correct dcore.client.directory");
    }
  }

  private static DcoreClient connectToAgents(StartProperties properties) {
    List<String> addresses = properties.addresses("client.agents");
    String token = properties.text("client.token");
    if (addresses.isEmpty() || token == null) {
      throw new Misconfigured(
          "The client lacks its agents or its token",
          "set both dcore.client.agents and dcore.client.token, or dcore.client.directory");
    }
    Path authority = properties.path("client.authority");
    for (String agent : addresses) {
      Address address = check("dcore.client.agents", () -> Address.parse(agent));
      if (authority == null && !properties.flag("insecure") && !isLoopback(address)) {
        throw new Misconfigured(
            agent + " is not a loopback address, so the token would be sent unencrypted",
            "set dcore.client.authority, or dcore.insecure=true on a trusted network");
      }
    }
    DcoreClient.Agent[] agents =
        addresses.stream()
            .map(address -> new DcoreClient.Agent(address, token))
            .toArray(DcoreClient.Agent[]::new);
    try {
      return authority == null
          ? DcoreClient.connect(agents)
          : DcoreClient.connect(authority, agents);
    } catch (IOException e) {
      throw connectionFailure(e, "correct dcore.client.authority");
    }
  }

  private static boolean isLoopback(Address address) {
    InetSocketAddress socket = new InetSocketAddress(address.host(), address.port());
    return !socket.isUnresolved() && socket.getAddress().isLoopbackAddress();
  }

  private static Misconfigured connectionFailure(IOException failure, String remedy) {
    return new Misconfigured(
        "The client cannot connect (" + failure.getMessage() + ")", remedy, failure);
  }
}
