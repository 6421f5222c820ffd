package dev.dcore.bench.messaging;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;

/// Messaging between two of our nodes. Bodies are raw bytes.
final class NodeLink implements Link {
  private static final String CLUSTER = "dcore";
  private static final String SENDER = "n1";
  private static final String RECEIVER = "n2";
  private static final String REQUEST = "request";
  private static final String CHANNEL = "bench";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// How one-way messages are sent.
  enum Delivery {
    PLAIN,
    RELIABLE,
    TOPIC
  }

  private final Messages messages;
  private final ReliableChannel reliable;
  private final Topic<byte[]> topic;
  private final Delivery delivery;

  private NodeLink(Messages messages, Delivery delivery) {
    this.messages = messages;
    this.reliable = messages.reliable(CHANNEL);
    this.topic = messages.topic(CHANNEL, byte[].class);
    this.delivery = delivery;
  }

  /// Issues a certificate to the receiving node. The sending node then obtains its own
  /// automatically.
  static void certify(Path data) throws IOException {
    Path credentials = data.resolve(Credentials.DIRECTORY);
    Credentials.makeAuthority(credentials, CLUSTER);
    Peer node = new Peer(CLUSTER, RECEIVER, Node.identity(data));
    Credentials.issue(credentials, node, List.of(), credentials);
  }

  /// Starts the receiving node.
  ///
  /// @param stalled whether to add a second subscriber to the topic that blocks forever
  /// @return the node's address
  static String receive(Path data, Receiver receiver, boolean stalled)
      throws NodeFailed, InterruptedException {
    boolean certified = Credentials.areIn(data.resolve(Credentials.DIRECTORY));
    Node node = builder(RECEIVER, data, certified).start();
    Messages messages = node.messages();
    messages.on(REQUEST, byte[].class, (body, _) -> receiver.answer(body));
    messages.on(
        byte[].class,
        (body, _) -> {
          receiver.onMessage(body);
          return null;
        });
    messages.reliable(CHANNEL).on(byte[].class, (body, _) -> receiver.onMessage(body));
    Topic<byte[]> topic = messages.topic(CHANNEL, byte[].class);
    topic.subscribe(receiver::onMessage);
    topic.subscribe(stalled ? _ -> stall() : _ -> {});
    return node.address().toString();
  }

  private static void stall() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static NodeBuilder builder(String name, Path data, boolean encrypted) {
    return Node.builder().name(name).dataDirectory(data).insecure(!encrypted);
  }

  /// Starts the sending node, and waits until it has joined the receiving node at `address`.
  static Link connect(Path data, String address, Delivery delivery, boolean encrypted)
      throws NodeFailed, InterruptedException {
    Node node = builder(SENDER, data, encrypted).seeds(address).start().awaitUp(TIMEOUT);
    return new NodeLink(node.messages(), delivery);
  }

  @Override
  public byte[] request(byte[] body) throws IOException {
    try {
      return messages.request(RECEIVER, REQUEST, body, byte[].class, TIMEOUT).join();
    } catch (CompletionException e) {
      throw new IOException(e.getCause());
    }
  }

  @Override
  public void send(byte[] body) {
    var _ =
        switch (delivery) {
          case PLAIN -> messages.send(RECEIVER, body);
          case RELIABLE -> reliable.send(RECEIVER, body);
          case TOPIC -> topic.publish(body);
        };
  }
}
