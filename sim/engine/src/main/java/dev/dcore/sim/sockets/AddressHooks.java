package dev.dcore.sim.sockets;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.Where;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Patch;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Hooks into the JDK that give each simulated [Host] its own name resolution and two network
/// interfaces, `lo` and `eth0`. They bypass the JDK's address cache.
///
/// Each hook receives the `Carrier`, the real thread that runs the simulation. A hook returns null
/// to let the JDK's method run as usual, or `Patch.DONE` to make that method return null. See
/// [Patch].
// Hooks are called only by generated code, which passes arguments by position. Some hooks therefore
// declare parameters that they do not use.
@SuppressWarnings({"UnusedVariable", "AddressSelection"})
public final class AddressHooks {
  private static final String ADDRESS = "java/net/InetAddress.";
  private static final String INTERFACE = "java/net/NetworkInterface";
  private static final String LOOPBACK = "lo";
  private static final int MTU_BYTES = 1_500;

  private AddressHooks() {}

  /// Returns the network stack of the calling process, or null if the call is not to be simulated.
  private static @Nullable SimTcp caller(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? SimTcp.of(carrier) : null;
  }

  /// Resolves a host name. Looking up an unknown name is reported as an attempt to reach a real
  /// host outside the simulation, unless the name is in the reserved domain `.invalid`.
  @Patch(ADDRESS + "getAllByName0(Ljava/lang/String;Z)")
  public static InetAddress @Nullable [] lookUp(Carrier carrier, String hostName)
      throws UnknownHostException {
    SimTcp stack = caller(carrier);
    if (stack == null) {
      return null;
    }
    String name = NameService.canonical(hostName);
    if (name.equals("localhost")) {
      return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }
    InetAddress found = stack.network().names().addressOf(name);
    if (found != null) {
      if (!stack.host().isShared() && carrier.where() != Where.VISIT) {
        // Apply simulated DNS faults, which may block the lookup or make it fail.
        found = stack.network().names().resolve(stack, name, found);
      }
      return new InetAddress[] {InetAddress.getByAddress(hostName, found.getAddress())};
    }
    if (!name.endsWith(".invalid")) {
      SimTcp.onUnknownHost(carrier.home(), "looks up the host " + hostName);
    }
    throw new UnknownHostException(hostName + ": Name or service not known");
  }

  @Patch(ADDRESS + "getHostFromNameService(Ljava/net/InetAddress;)")
  public static @Nullable String nameOf(Carrier carrier, InetAddress address) {
    SimTcp stack = caller(carrier);
    if (stack == null) {
      return null;
    }
    return stack.network().hosts().stream()
        .filter(host -> host.address.equals(address))
        .map(host -> host.name)
        .findAny()
        .orElse(address.isLoopbackAddress() ? "localhost" : address.getHostAddress());
  }

  @Patch(ADDRESS + "getLocalHost()")
  public static @Nullable InetAddress localHost(Carrier carrier) {
    SimTcp stack = caller(carrier);
    return stack != null ? stack.host().address : null;
  }

  @Patch(ADDRESS + "isReachable(Ljava/net/NetworkInterface;II)")
  public static @Nullable Boolean isReachable(Carrier carrier, InetAddress address) {
    SimTcp stack = caller(carrier);
    if (stack == null) {
      return null;
    }
    Host host = stack.network().route(stack.host(), address);
    return host != null
        && !stack.network().isFormer(address)
        && stack.network().passes(stack.machine(), host.machine, true);
  }

  // ------------------------------------------------------------------------------------ interfaces

  @Patch(value = INTERFACE + ".getAll()", callsIn = INTERFACE)
  public static NetworkInterface @Nullable [] interfaces(Carrier carrier) {
    SimTcp stack = caller(carrier);
    if (stack == null) {
      return null;
    }
    return new NetworkInterface[] {
      create("eth0", 2, stack.host().address, 16),
      create(LOOPBACK, 1, InetAddress.getLoopbackAddress(), 8)
    };
  }

  private static NetworkInterface create(String name, int index, InetAddress address, int prefix) {
    String bindingType = InterfaceAddress.class.getName();
    Object binding = Privates.create(Privates.constructor(bindingType, 0));
    Privates.set(Privates.field(bindingType, "address"), binding, address);
    Privates.set(Privates.field(bindingType, "maskLength"), binding, (short) prefix);
    String type = NetworkInterface.class.getName();
    Object networkInterface =
        Privates.create(Privates.constructor(type, 3), name, index, new InetAddress[] {address});
    Privates.set(Privates.field(type, "displayName"), networkInterface, name);
    Privates.set(Privates.field(type, "childs"), networkInterface, new NetworkInterface[0]);
    Privates.set(
        Privates.field(type, "bindings"),
        networkInterface,
        new InterfaceAddress[] {(InterfaceAddress) binding});
    return (NetworkInterface) networkInterface;
  }

  private static @Nullable Object find(Carrier carrier, Predicate<NetworkInterface> requested) {
    NetworkInterface[] all = interfaces(carrier);
    return all == null
        ? null
        : List.of(all).stream()
            .filter(requested)
            .map(Object.class::cast)
            .findAny()
            .orElse(Patch.DONE);
  }

  @Patch(value = INTERFACE + ".getByName0(Ljava/lang/String;)", callsIn = INTERFACE)
  public static @Nullable Object interfaceNamed(Carrier carrier, String name) {
    return find(carrier, each -> each.getName().equals(name));
  }

  @Patch(value = INTERFACE + ".getByIndex0(I)", callsIn = INTERFACE)
  public static @Nullable Object interfaceAt(Carrier carrier, int index) {
    return find(carrier, each -> each.getIndex() == index);
  }

  @Patch(value = INTERFACE + ".getByInetAddress0(Ljava/net/InetAddress;)", callsIn = INTERFACE)
  public static @Nullable Object interfaceWith(Carrier carrier, InetAddress address) {
    return find(carrier, each -> each.inetAddresses().anyMatch(address::equals));
  }

  @Patch(value = INTERFACE + ".isUp0(Ljava/lang/String;I)", callsIn = INTERFACE)
  public static @Nullable Boolean isUp(Carrier carrier) {
    return caller(carrier) == null ? null : true;
  }

  @Patch(value = INTERFACE + ".isP2P0(Ljava/lang/String;I)", callsIn = INTERFACE)
  public static @Nullable Boolean isPointToPoint(Carrier carrier) {
    return caller(carrier) == null ? null : false;
  }

  @Patch(value = INTERFACE + ".isLoopback0(Ljava/lang/String;I)", callsIn = INTERFACE)
  public static @Nullable Boolean isLoopback(Carrier carrier, String name) {
    return caller(carrier) == null ? null : name.equals(LOOPBACK);
  }

  @Patch(value = INTERFACE + ".supportsMulticast0(Ljava/lang/String;I)", callsIn = INTERFACE)
  public static @Nullable Boolean supportsMulticast(Carrier carrier, String name) {
    return caller(carrier) == null ? null : !name.equals(LOOPBACK);
  }

  @Patch(value = INTERFACE + ".getMTU0(Ljava/lang/String;I)", callsIn = INTERFACE)
  public static @Nullable Integer mtu(Carrier carrier) {
    return caller(carrier) == null ? null : MTU_BYTES;
  }

  /// Returns a locally administered MAC address whose last four bytes are the host's IP address.
  @Patch(value = INTERFACE + ".getMacAddr0([BLjava/lang/String;I)", callsIn = INTERFACE)
  public static @Nullable Object hardwareAddress(Carrier carrier, byte[] unused, String name) {
    SimTcp stack = caller(carrier);
    if (stack == null) {
      return null;
    }
    byte[] ip = stack.host().address.getAddress();
    return name.equals(LOOPBACK) ? Patch.DONE : new byte[] {2, 0, ip[0], ip[1], ip[2], ip[3]};
  }
}
