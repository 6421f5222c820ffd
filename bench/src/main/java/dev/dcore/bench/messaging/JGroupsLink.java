package dev.dcore.bench.messaging;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.TP;
import org.jgroups.stack.ProtocolStack;

/// Messaging over JGroups' stock TCP stack with its fastest message bundler. Features that contact
/// other ports are disabled.
///
/// Only one-way messages are measured. The benchmark uses requests only to fetch the receiver's
/// message count, so they are sent one at a time and flagged as out-of-band (OOB).
final class JGroupsLink implements Link, org.jgroups.Receiver {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String CLUSTER = "bench";
  private static final int ANSWER_SECONDS_MAX = 10;

  private final BlockingQueue<byte[]> answers = new ArrayBlockingQueue<>(1);
  private final JChannel channel;

  private JGroupsLink(JChannel channel) {
    this.channel = channel;
  }

  /// Starts the receiver, and returns its port.
  static String receive(Receiver receiver) throws Exception {
    int port = freePort();
    JChannel channel = channel(port, port);
    var _ = channel.setReceiver(new Responder(channel, receiver)).connect(CLUSTER);
    return String.valueOf(port);
  }

  /// Connects to the receiver.
  ///
  /// @param port the port that [#receive] returned
  static Link connect(String port) throws Exception {
    JChannel channel = channel(freePort(), Integer.parseInt(port));
    JGroupsLink link = new JGroupsLink(channel);
    var _ = channel.setReceiver(link).connect(CLUSTER);
    if (link.receiver().equals(channel.getAddress())) {
      throw new IOException("the sender did not find the receiver");
    }
    return link;
  }

  /// Creates a channel that listens on `port`.
  ///
  /// @param receiverPort the port of the receiver, which is the cluster's first member
  private static JChannel channel(int port, int receiverPort) throws Exception {
    JChannel channel = new JChannel("tcp.xml");
    ProtocolStack stack = channel.getProtocolStack();
    TP transport = stack.getTransport();
    transport.setBindAddress(LOOPBACK).setBindPort(port).setPortRange(0);
    // The default bundler reaches only a tenth of the throughput of `transfer-queue`.
    var _ = transport.bundler("transfer-queue");
    // Disable diagnostics, which would join a multicast group.
    var _ = transport.getDiagnosticsHandler().setEnabled(false);
    // Remove FD_SOCK2, which would probe a range of ports to find a peer.
    var _ = stack.removeProtocol(FD_SOCK2.class);
    TCPPING members = stack.findProtocol(TCPPING.class);
    members.setInitialHosts(List.of(new InetSocketAddress(LOOPBACK, receiverPort)));
    return channel;
  }

  /// Picks a free port in advance, because the discovery settings must name the first member's
  /// port.
  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, LOOPBACK)) {
      return socket.getLocalPort();
    }
  }

  /// Returns the receiver's address. The receiver joined first, so it is the JGroups coordinator.
  private Address receiver() {
    return channel.getView().getCoord();
  }

  @Override
  public synchronized byte[] request(byte[] body) throws IOException {
    try {
      var _ = channel.send(new BytesMessage(receiver(), body).setFlag(Message.Flag.OOB));
      byte[] answer = answers.poll(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
      if (answer == null) {
        throw new IOException("no answer in " + ANSWER_SECONDS_MAX + " s");
      }
      return answer;
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  @Override
  public void send(byte[] body) throws IOException {
    try {
      var _ = channel.send(new BytesMessage(receiver(), body));
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  @Override
  public void receive(Message answer) {
    var _ = answers.offer(answer.getArray());
  }

  /// The receiving end.
  private record Responder(JChannel channel, Receiver receiver) implements org.jgroups.Receiver {
    @Override
    public void receive(Message message) {
      if (!message.isFlagSet(Message.Flag.OOB)) {
        receiver.onMessage(message.getArray());
        return;
      }
      byte[] answer = receiver.answer(message.getArray());
      try {
        var _ = channel.send(new BytesMessage(message.getSrc(), answer).setFlag(Message.Flag.OOB));
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
