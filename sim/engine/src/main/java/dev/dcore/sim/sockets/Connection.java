package dev.dcore.sim.sockets;

import dev.dcore.sim.threads.ThreadObserver;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// An established TCP connection between a process and another host, as a firewall or a load
/// balancer between them sees it.
public final class Connection {
  /// What the firewall does with the connection's packets.
  enum Policy {
    FORWARD,
    DISCARD,
    REJECT
  }

  private final TcpEnd client;
  private final TcpEnd server;
  private Policy policy = Policy.FORWARD;
  private Exchange exchange = Exchange.IGNORED;
  private boolean stallsReply;
  private @Nullable Runnable afterReply;

  Connection(TcpEnd client, TcpEnd server) {
    this.client = client;
    this.server = server;
  }

  Policy policy() {
    return policy;
  }

  boolean isIntact() {
    return policy == Policy.FORWARD
        && client.isConnected()
        && !client.isBroken()
        && !server.isBroken();
  }

  /// Returns the index of the client's machine, or [IpNetwork#OUTSIDE] if the client is the test.
  public int clientMachine() {
    return client.owner.machine();
  }

  public String clientHost() {
    return client.owner.host().name;
  }

  public boolean isFrom(SocketAddress address) {
    return client.local().equals(address);
  }

  /// Returns the index of the server's machine, or [IpNetwork#OUTSIDE] if the server is the test.
  public int serverMachine() {
    return server.owner.machine();
  }

  /// Whether both ends are on [process machines][IpNetwork#isProcessMachine].
  public boolean isBetweenProcesses() {
    IpNetwork network = client.owner.network();
    return network.isProcessMachine(clientMachine()) && network.isProcessMachine(serverMachine());
  }

  public String serverHost() {
    return server.owner.host().name;
  }

  public int serverPort() {
    return server.local().getPort();
  }

  /// Whether the system may have chosen the server's port, which then differs between runs.
  public boolean hasEphemeralServerPort() {
    return serverPort() >= IpNetwork.EPHEMERAL_FIRST;
  }

  public boolean isOpen() {
    return isIntact() && !client.isClosed();
  }

  /// Whether the client has neither closed the connection nor been told that it is dead.
  public boolean seemsOpenToClient() {
    return !client.isClosed() && !client.isBroken();
  }

  /// Whether the process that opened the connection still exists.
  public boolean isClientAlive() {
    return !client.owner.hasEnded();
  }

  /// Returns the time since the connection's last packet. Keepalive probes count as packets.
  public long idleNanos() {
    return Math.min(client.idleNanos(), server.idleNanos());
  }

  /// Gives faults an opportunity before one end writes. They may suspend the calling thread.
  ///
  /// @param beginsTurn see [RequestSplitter]
  void beforeWrite(TcpEnd writer, boolean beginsTurn, ByteBuffer bytes) {
    IpNetwork network = writer.owner.network();
    if (writer.equals(client)) {
      if (beginsTurn) {
        exchange = isIntact() ? network.requests().beforeRequest(this, bytes) : Exchange.IGNORED;
      }
    } else if (beginsTurn && network.losesReply(this)) {
      reset();
    } else if (isIntact() && beginsTurn) {
      exchange.beforeReply();
    } else if (isIntact()) {
      exchange.duringReply();
    }
  }

  /// Reports that the server has committed the current request, and is about to reply.
  public void onCommit() {
    exchange.onCommit();
  }

  /// Delivers the coming reply except for its last byte, and then [discards][#discard] all packets.
  /// Whatever the protocol, the client has then seen the headers, and waits for the body.
  public void stallReply() {
    ThreadObserver.current().onBroken(client);
    stallsReply = true;
  }

  /// Runs the action when the coming reply reaches the client's machine.
  public void afterReply(Runnable action) {
    afterReply = action;
  }

  boolean awaitsEndOfReply() {
    return stallsReply || afterReply != null;
  }

  /// Called when the last data that the server has written arrives.
  ///
  /// @return whether the reply stalls
  boolean onEndOfReply() {
    if (afterReply != null) {
      afterReply.run();
      afterReply = null;
    }
    if (stallsReply) {
      discard();
    }
    return stallsReply;
  }

  /// Resets the connection at both ends. Data in flight is lost.
  public void reset() {
    ThreadObserver.current().onBroken(client);
    client.drop(TcpEnd.Failure.RESET);
    server.drop(TcpEnd.Failure.RESET);
  }

  /// Discards all further packets of this connection. Neither end is notified.
  public void discard() {
    ThreadObserver.current().onBroken(client);
    policy = Policy.DISCARD;
  }

  /// Ends [#discard], so that retransmissions arrive. A stalled connection stays dead.
  public void forward() {
    if (policy == Policy.DISCARD && !stallsReply) {
      policy = Policy.FORWARD;
    }
  }

  /// Answers all further packets of this connection with a reset. An end that sends nothing gets no
  /// reset, and so stays half-open.
  public void reject() {
    policy = Policy.REJECT;
    for (TcpEnd end : new TcpEnd[] {client, server}) {
      if (end.isSending()) {
        end.drop(TcpEnd.Failure.RESET);
      }
    }
  }

  @Override
  public String toString() {
    return "the connection from " + clientHost() + " to " + serverHost() + ":" + serverPort();
  }
}
