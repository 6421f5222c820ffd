package dev.dcore.bench.messaging;

import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The messaging systems that are compared, including several modes of ours.
enum MessageSystem {
  OURS("ours"),
  ENCRYPTED("ours, encrypted"),
  RELIABLE("ours, reliable"),
  TOPIC("ours, to a topic"),
  STALLED("ours, to a topic with a stalled subscriber"),
  NETTY("Netty"),
  GRPC("gRPC"),
  JGROUPS("JGroups"),
  ARTERY("Pekko Artery");

  private final String title;

  MessageSystem(String title) {
    this.title = title;
  }

  /// The name shown in reports.
  String title() {
    return title;
  }

  /// Whether this system needs third-party libraries that are not on the product's class path.
  boolean needsPeerLibraries() {
    return this == GRPC || this == JGROUPS || this == ARTERY;
  }

  /// Returns a third-party system's name and version, or null for our own.
  @Nullable String version(Dcore dcore) throws TestbedFailed {
    return switch (this) {
      case OURS, ENCRYPTED, RELIABLE, TOPIC, STALLED -> null;
      case NETTY -> title + " " + dcore.versionOf("netty-transport");
      case GRPC -> title + " " + dcore.versionOf("grpc-core");
      case JGROUPS -> title + " " + dcore.versionOf("jgroups");
      case ARTERY -> title + " " + dcore.versionOf("pekko-remote_2.13");
    };
  }

  /// Starts the receiving end.
  ///
  /// @param data a directory for the receiver's files
  /// @return the address that the sending end should connect to
  String receive(Path data, Receiver receiver) throws Exception {
    return switch (this) {
      case ENCRYPTED -> {
        NodeLink.certify(data);
        yield NodeLink.receive(data, receiver, false);
      }
      case OURS, RELIABLE, TOPIC -> NodeLink.receive(data, receiver, false);
      case STALLED -> NodeLink.receive(data, receiver, true);
      case NETTY -> NettyLink.receive(receiver);
      case GRPC -> GrpcLink.receive(receiver);
      case JGROUPS -> JGroupsLink.receive(receiver);
      case ARTERY -> ArteryLink.receive(receiver);
    };
  }

  /// Starts the sending end.
  Link connect(Path data, String address) throws Exception {
    return switch (this) {
      case OURS, ENCRYPTED ->
          NodeLink.connect(data, address, NodeLink.Delivery.PLAIN, this == ENCRYPTED);
      case RELIABLE -> NodeLink.connect(data, address, NodeLink.Delivery.RELIABLE, false);
      case TOPIC, STALLED -> NodeLink.connect(data, address, NodeLink.Delivery.TOPIC, false);
      case NETTY -> NettyLink.connect(address);
      case GRPC -> GrpcLink.connect(address);
      case JGROUPS -> JGroupsLink.connect(address);
      case ARTERY -> ArteryLink.connect(address);
    };
  }
}
