package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.membership.ClusterMessages;
import dev.dcore.kernel.internal.membership.swim.Claim;
import dev.dcore.kernel.internal.membership.swim.SwimMessage;
import dev.dcore.kernel.internal.membership.swim.SwimMessages;
import dev.dcore.kernel.internal.replica.GroupOrigin;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.RequestMessages;
import dev.dcore.kernel.internal.wire.Seals;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent.StreamReceived;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/// Encodes outgoing messages as frames with this node's header, and validates incoming frames and
/// dispatches them to their protocol's [Family].
///
/// Each message type has a numeric *code*, which a frame carries in its `type` field. Each code
/// belongs to one protocol.
///
/// Invariant: no protocol receives a frame with another cluster label, or one that [ClusterIdGuard]
/// rejects.
///
/// A node listens before it knows its id and its cluster. Until then, stream messages are buffered,
/// because their senders rely on delivery and would otherwise wait for a timeout. Datagrams are
/// dropped, as any network may do.
///
/// A message between the replicas and clients of a Raft group ends with the group's number, in a
/// field that the message's decoder skips:
///
/// ```text
///   message | 0x79 (field 15, 64 bits) | group, little endian
/// ```
final class FrameRouter {
  static final byte[] NO_PREFIX = {};

  private static final int GROUP_BYTES = 9;
  private static final byte GROUP_TAG = 15 << 3 | 1;

  /// Maximum total size of the stream frames that are buffered before the node has started. It
  /// leaves room for a few of the largest requests. After an overflow, all further frames are
  /// dropped until the node starts, so that the buffered part of a stream has no gap.
  private static final long BUFFERED_BYTES_MAX = 4L << 20;

  /// The reason given to a node of another cluster that asks to join.
  private static final String ANOTHER_CLUSTER =
      "it belongs to another cluster; to merge the two, let a member of one join the other with"
          + " `dcore join`";

  /// Receiver of a family's messages.
  @FunctionalInterface
  interface Receiver<M> {
    /// @param frame the frame that carried the message
    void received(Frame frame, Address from, M message) throws MalformedFrame;
  }

  /// Receives the reason for each frame that is dropped.
  @FunctionalInterface
  interface DropListener {
    void onDropped(Address from, String reason);
  }

  /// The message types of one protocol, and their receiver.
  ///
  /// @param onDatagrams a test for the type codes that may arrive in a datagram. A datagram's
  ///   source is easily forged, so messages that make a node open streams or send much data are
  ///   accepted only on streams
  /// @param onStreams a test for the type codes that may arrive on a stream
  record Family<M>(
      MessageTable<M> table,
      IntPredicate onDatagrams,
      IntPredicate onStreams,
      Receiver<M> receiver) {
    private void receive(Frame frame, Address from) throws MalformedFrame {
      receiver.received(frame, from, table.decode(frame.type(), frame.body()));
    }
  }

  private static final int BOOT_SHIFT = 32;

  private final String label;
  private final int labelCode;
  private final Address ownAddress;
  private final Transport transport;
  private final Seals seals;
  private final DropListener dropListener;
  private final List<Family<?>> families = new ArrayList<>();
  private final ClusterIdGuard clusterIdGuard;

  /// Stream frames that arrived before the node had started or had a cluster, in order.
  private final Deque<StreamReceived> buffered = new ArrayDeque<>();

  private Consumer<NodeId> senderListener = _ -> {};
  private long bufferedBytes;
  private boolean bufferOverflowed;
  private boolean open;
  private NodeId sender = NodeId.NONE;
  private long boot;
  private long counter;
  private long lastRequest;

  /// @param ownAddress the address that this node advertises
  /// @param seals the component that encrypts and decrypts datagrams
  FrameRouter(
      String clusterLabel,
      Address ownAddress,
      Transport transport,
      Seals seals,
      ClusterIdGuard clusterIdGuard,
      DropListener dropListener) {
    this.label = clusterLabel;
    this.clusterIdGuard = clusterIdGuard;
    this.labelCode = Frame.clusterCode(clusterLabel);
    this.ownAddress = ownAddress;
    this.transport = transport;
    this.seals = seals;
    this.dropListener = dropListener;
  }

  /// Registers a protocol's messages.
  void add(Family<?> family) {
    families.add(family);
  }

  /// Registers a protocol whose messages arrive only on streams.
  <M> void addStreams(MessageTable<M> table, Receiver<M> receiver) {
    add(new Family<>(table, _ -> false, _ -> true, receiver));
  }

  /// Sets the listener that gets the sender of every accepted frame, whatever its protocol.
  void onSender(Consumer<NodeId> listener) {
    senderListener = listener;
  }

  /// Sets the sender's identity for all later frames.
  ///
  /// @param random a random number, drawn each time the node starts
  void setIdentity(NodeIdentity identity, long random) {
    sender = identity.id();
    boot = identity.boot();
    // Start request ids at a random offset, so that late replies to an earlier process at this
    // address do not match new requests. The boot number alone is not enough, because it repeats if
    // the data directory was restored from a copy.
    lastRequest = (boot << BOOT_SHIFT) + (random >>> BOOT_SHIFT);
  }

  <M> void datagram(Address to, MessageTable<M> table, M message) {
    Slice body = table.encode(message, Frame.DATAGRAM_HEADER_BYTES, Frame.TAG_BYTES);
    sendDatagram(to, table.typeOf(message), body);
  }

  /// Returns whether this node belongs to a cluster yet. Until it does, the cluster's members drop
  /// its requests.
  boolean hasCluster() {
    return !clusterIdGuard.hasNoCluster();
  }

  /// Returns a new request id. Ids of different boots start at unrelated offsets.
  long nextRequest() {
    return ++lastRequest;
  }

  /// Sends a message on the stream to an address.
  ///
  /// @param ticket an id that the caller chooses for this message. If the stream is full, the
  ///   transport drops the message and reports this id. Pass 0 if the caller ignores such reports
  <M> void stream(Address to, long ticket, MessageTable<M> table, M message) {
    Slice body = table.encode(message, Frame.HEADER_BYTES, 0);
    transport.sendStream(to, ticket, frame(table.typeOf(message), body).toStreamFrame());
  }

  /// Sends a message on a stream, followed by encoded fields that the message's decoder skips.
  <M> void stream(Address to, MessageTable<M> table, M message, byte[] suffix) {
    Slice body = table.encode(message, Frame.HEADER_BYTES, suffix.length);
    System.arraycopy(suffix, 0, body.bytes(), body.end(), suffix.length);
    Slice whole = new Slice(body.bytes(), Frame.HEADER_BYTES, body.length() + suffix.length);
    transport.sendStream(to, 0, frame(table.typeOf(message), whole).toStreamFrame());
  }

  /// Like [#stream], but uses the separate stream for bulk application data.
  <M> void data(Address to, long ticket, MessageTable<M> table, M message) {
    Slice body = table.encode(message, Frame.HEADER_BYTES, 0);
    transport.sendData(to, ticket, frame(table.typeOf(message), body).toStreamFrame());
  }

  /// Sends a message on a stream, and appends the number of a Raft group to it.
  ///
  /// @param prefix encoded fields to put before the message. The message's decoder skips them
  /// @param bytesMax the size limit. A larger message is not sent
  /// @return 0 if the message was sent, or its length if it was too large
  <M> int stream(
      Address to,
      long ticket,
      byte[] prefix,
      MessageTable<M> table,
      M message,
      long group,
      int bytesMax) {
    Slice body = table.encode(message, Frame.HEADER_BYTES + prefix.length, GROUP_BYTES);
    Slice bodyWithGroup =
        new Slice(body.bytes(), Frame.HEADER_BYTES, prefix.length + body.length() + GROUP_BYTES);
    if (bodyWithGroup.length() > bytesMax) {
      return bodyWithGroup.length();
    }
    System.arraycopy(prefix, 0, body.bytes(), Frame.HEADER_BYTES, prefix.length);
    body.bytes()[body.end()] = GROUP_TAG;
    Bytes.putLong(body.bytes(), body.end() + 1, Long.reverseBytes(group));
    transport.sendStream(to, ticket, frame(table.typeOf(message), bodyWithGroup).toStreamFrame());
    return 0;
  }

  /// Reads the Raft group's number from the end of a message.
  ///
  /// @return the number, or [GroupOrigin#UNKNOWN] if the message has none
  static long group(Slice message) {
    int at = message.end() - GROUP_BYTES;
    return message.length() < GROUP_BYTES || message.bytes()[at] != GROUP_TAG
        ? GroupOrigin.UNKNOWN
        : Long.reverseBytes(Bytes.getLong(message.bytes(), at + 1));
  }

  /// Sends a datagram if the family allows it and the message fits, and otherwise uses the stream.
  ///
  /// @return 0 if the message was sent, or its length if it was too large for a stream
  <M> int send(Address to, Family<M> family, M message) {
    int type = family.table.typeOf(message);
    if (family.onDatagrams.test(type)) {
      Slice body = family.table.encode(message, Frame.DATAGRAM_HEADER_BYTES, Frame.TAG_BYTES);
      if (body.length() <= Frame.DATAGRAM_BODY_BYTES_MAX) {
        sendDatagram(to, type, body);
        return 0;
      }
    }
    Slice body = family.table.encode(message, Frame.HEADER_BYTES, 0);
    if (body.length() > Frame.STREAM_BODY_BYTES_MAX) {
      dropListener.onDropped(to, "a message of " + body.length() + " bytes is too large to send");
      return body.length();
    }
    transport.sendStream(to, 0, frame(type, body).toStreamFrame());
    return 0;
  }

  void receiveDatagram(Address from, byte[] bytes) {
    if (open) {
      receive(from, bytes, true);
    }
  }

  void receiveStreamFrame(StreamReceived received) {
    int bytes = received.frame().length;
    boolean mustBuffer =
        !open || (clusterIdGuard.hasNoCluster() && isMembersOnly(received.frame()));
    bufferOverflowed |= mustBuffer && bufferedBytes + bytes > BUFFERED_BYTES_MAX;
    if (mustBuffer && !bufferOverflowed) {
      bufferedBytes += bytes;
      buffered.add(received);
      return;
    }
    if (open) {
      receive(received.from(), received.frame(), false);
    }
    transport.consumed(received.inboundStream(), bytes);
    if (!buffered.isEmpty() && open && !clusterIdGuard.hasNoCluster()) {
      drainBuffer(() -> false);
    }
  }

  /// Returns whether frames of this type are exchanged only between members of the same cluster.
  private static boolean isMembersOnly(byte[] bytes) {
    try {
      int type = Frame.ofStreamFrame(bytes).type();
      return type != ClusterMessages.IDS_CODE && !SwimMessages.crossesClusters(type);
    } catch (MalformedFrame _) {
      return false;
    }
  }

  /// Begins to dispatch frames, starting with the buffered ones.
  ///
  /// @param halted a check of whether the node has halted. Once it returns true, the remaining
  ///   buffered frames are discarded
  void open(BooleanSupplier halted) {
    open = true;
    drainBuffer(halted);
  }

  private void drainBuffer(BooleanSupplier halted) {
    Deque<StreamReceived> frames = new ArrayDeque<>(buffered);
    buffered.clear();
    bufferedBytes = 0;
    bufferOverflowed = false;
    while (!frames.isEmpty() && !halted.getAsBoolean()) {
      receiveStreamFrame(frames.removeFirst());
    }
  }

  private void receive(Address from, byte[] bytes, boolean datagram) {
    try {
      Frame frame = datagram ? unseal(bytes) : Frame.ofStreamFrame(bytes);
      if (frame.label() != labelCode) {
        dropListener.onDropped(from, "it is for a cluster with another label");
        refuseJoin(frame, datagram, "its cluster has the label " + label + ": use the same label");
      } else if (frame.sender().equals(sender) && !acceptsFromSelf(frame.type())) {
        dropListener.onDropped(from, "it carries this node's own identity");
      } else if (frame.sender().equals(sender) || clusterIdGuard.accepts(frame)) {
        senderListener.accept(frame.sender());
        dispatch(frame, from, datagram);
      } else {
        dropListener.onDropped(from, "it comes from another cluster");
        refuseJoin(frame, datagram, ANOTHER_CLUSTER);
      }
    } catch (MalformedFrame e) {
      dropListener.onDropped(from, e.reason());
    }
  }

  private Frame unseal(byte[] datagram) throws MalformedFrame {
    try {
      Frame frame = seals.ofDatagram(datagram);
      if (frame.label() == labelCode) {
        clusterIdGuard.onDatagram(frame.cluster());
      }
      return frame;
    } catch (MalformedFrame e) {
      clusterIdGuard.onDatagram(BootstrapDelay.UNREADABLE);
      throw e;
    }
  }

  /// Returns whether a frame of this type is processed even if its sender has this node's id. That
  /// happens if another node runs on a copy of this node's data directory, or if this node is one
  /// of its own seeds ([SeedCheck]).
  private static boolean acceptsFromSelf(int type) {
    return SwimMessages.isForTwins(type) || RequestMessages.TABLE.knows(type);
  }

  /// Refuses a join from another cluster. The reply carries the joiner's label and cluster id,
  /// because the joiner would drop any other frame.
  private void refuseJoin(Frame foreign, boolean datagram, String reason) throws MalformedFrame {
    MessageTable<SwimMessage> table = SwimMessages.TABLE;
    if (datagram || !SwimMessages.crossesClusters(foreign.type())) {
      return;
    }
    Claim joiner =
        switch (table.decode(foreign.type(), foreign.body())) {
          case SwimMessage.Join join -> join.claim();
          case SwimMessage.Reconcile reconcile when reconcile.opening() -> reconcile.claim();
          default -> null;
        };
    if (joiner != null) {
      var refused = new SwimMessage.JoinRefused(Optional.of(ownAddress), reason, true);
      Slice body = table.encode(refused, Frame.HEADER_BYTES, 0);
      transport.sendStream(
          SwimMessages.PROFILE.decode(joiner.body()).address(),
          0,
          frame(table.typeOf(refused), foreign.label(), foreign.cluster(), body).toStreamFrame());
    }
  }

  private void dispatch(Frame frame, Address from, boolean datagram) throws MalformedFrame {
    for (Family<?> family : families) {
      if (family.table.knows(frame.type())) {
        IntPredicate allowedTypes = datagram ? family.onDatagrams : family.onStreams;
        if (allowedTypes.test(frame.type())) {
          family.receive(frame, from);
        } else {
          dropListener.onDropped(
              from,
              "message type "
                  + frame.type()
                  + " is not allowed on a "
                  + (datagram ? "datagram" : "stream"));
        }
        return;
      }
    }
    dropListener.onDropped(from, "message type " + frame.type() + " is not known");
  }

  private void sendDatagram(Address to, int type, Slice body) {
    Frame frame =
        new Frame(
            type, labelCode, clusterIdGuard.current(), sender, boot, seals.nextCounter(), body);
    byte[] datagram = seals.toDatagram(frame);
    if (datagram != null) {
      transport.sendDatagram(to, datagram);
    }
  }

  private Frame frame(int type, Slice body) {
    return frame(type, labelCode, clusterIdGuard.current(), body);
  }

  private Frame frame(int type, int toLabel, long toCluster, Slice body) {
    return new Frame(type, toLabel, toCluster, sender, boot, ++counter, body);
  }
}
