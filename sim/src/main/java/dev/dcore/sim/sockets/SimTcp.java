package dev.dcore.sim.sockets;

import dev.dcore.io.platform.Platform;
import dev.dcore.io.platform.Tcp;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// The TCP sockets of one simulated process, from its start to its end.
public final class SimTcp implements Tcp {
  private final TcpNetwork network;
  private final int machine;
  private final Platform platform;
  private final Set<TcpEnd> ends = new LinkedHashSet<>();
  private final List<SimListener> listeners = new ArrayList<>();
  private boolean ended;
  private boolean lostPower;

  /// @param machine its index in the network, or [TcpNetwork#OUTSIDE]
  /// @param platform the process, for its clock and its loops
  public SimTcp(TcpNetwork network, int machine, Platform platform) {
    this.network = network;
    this.machine = machine;
    this.platform = platform;
  }

  @Override
  public Socket socket() throws IOException {
    return new SimSocket(this);
  }

  @Override
  public Socket reusableSocket() throws IOException {
    return socket();
  }

  /// What stands behind the program's own `new Socket()`. It reaches the ports that nodes serve.
  /// Any other port is meant to be a real one.
  ///
  /// @param refusal fails the run for what the caller does, and gives the error that unwinds it
  public SocketImpl programSocket(Function<String, Error> refusal) {
    return SimSocket.calls(
        this,
        remote -> {
          if (network.listener(remote) == null) {
            throw refusal.apply(
                "opens a real socket, which cannot be simulated: no node of this run has served"
                    + " port "
                    + remote.getPort());
          }
        });
  }

  @Override
  public boolean isQuiet(Socket reusable) {
    return reusable instanceof SimSocket socket && socket.isQuiet();
  }

  /// Every address of a run is local.
  @Override
  public InetAddress sourceFor(InetSocketAddress peer) {
    return peer.getAddress();
  }

  @Override
  public void requireFree(InetSocketAddress address) throws IOException {
    var _ = network.free(address);
  }

  @Override
  public Listener listen(
      String name, InetSocketAddress bind, ByteBufAllocator allocator, Consumer<Channel> accepted)
      throws IOException {
    requireRunning();
    InetSocketAddress address = network.free(bind);
    var loop = new SimEventLoop(platform.loop(name));
    SimListener listener = new SimListener(this, address, loop, allocator, accepted);
    network.bind(listener);
    listeners.add(listener);
    return listener;
  }

  /// The process has ended. Its system closes its sockets, unless the machine has lost power.
  public void end() {
    ended = true;
    lostPower = !network.hasPower(machine);
    List.copyOf(ends).forEach(lostPower ? TcpEnd::vanish : TcpEnd::close);
    List.copyOf(listeners).forEach(SimListener::unbind);
  }

  void requireRunning() throws SocketException {
    if (ended) {
      throw new SocketException("the process has ended");
    }
  }

  TcpNetwork network() {
    return network;
  }

  int machine() {
    return machine;
  }

  boolean hasLostPower() {
    return lostPower;
  }

  long nanoTime() {
    return platform.nanoTime();
  }

  void onOpened(TcpEnd end) {
    ends.add(end);
  }

  void onClosed(TcpEnd end) {
    ends.remove(end);
  }

  void onUnbound(SimListener listener) {
    listeners.remove(listener);
  }
}
