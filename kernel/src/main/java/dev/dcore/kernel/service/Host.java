package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.FailureDetector;
import dev.dcore.kernel.cluster.GossipPolicy;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.transport.MessageTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A service's interface to its node: clock, members, messaging, timers and storage. Confined to
/// the node's loop.
@Api
public interface Host {
  /// Returns this node's name, such as `n1`. A factory can use it to choose the node's role.
  default String name() {
    return members().getFirst().name();
  }

  /// Creates another service on this node, for this one to build on. The node starts that service
  /// first, and calls it like any other, so the two can call each other's methods. Call it in the
  /// constructor: `detector = host.use(Detector::new)`.
  default <S extends Service> S use(Function<Host, S> factory) {
    throw new UnsupportedOperationException("this host cannot create services");
  }

  /// Replaces the node's failure detector. Call it in the constructor.
  ///
  /// @throws IllegalArgumentException if a service has already replaced it
  default void failureDetector(FailureDetector detector) {
    throw new UnsupportedOperationException("this host has no failure detector");
  }

  /// Replaces the node's choice of the peers to gossip with. Call it in the constructor.
  ///
  /// @throws IllegalArgumentException if a service has already replaced it
  default void gossipPolicy(GossipPolicy policy) {
    throw new UnsupportedOperationException("this host does not gossip");
  }

  /// Returns the node's monotonic time in nanoseconds. Call it in [Service#start] or later. Times
  /// from different nodes are not comparable.
  long nowNanos();

  /// Returns the node's wall clock in milliseconds since 1970. It may jump in either direction and
  /// differ between nodes, so measure durations with [#nowNanos]. A host without a wall clock
  /// returns its monotonic time.
  default long wallMillis() {
    return nowNanos() / 1_000_000;
  }

  /// Returns all members that this node knows, starting with itself.
  List<Member> members();

  /// Returns the member with this id.
  ///
  /// @return null if this node knows no such member
  @Nullable Member member(NodeId id);

  /// Returns the latest stable view that this node knows: the numbered member list on which the
  /// cluster has agreed. It is empty until the node has joined, and need not contain this node.
  /// [Service#onStableView] reports changes.
  default Optional<StableView> stableView() {
    return Optional.empty();
  }

  /// Returns whether this member is gone for good: an operator has said so, or it is temporary and
  /// has been gone for its grace period. [Service#onMember] gets an event about a listed member
  /// when this changes. A member that returns is no longer written off.
  default boolean isWrittenOff(NodeId id) {
    return false;
  }

  /// Returns this service's own source of randomness, which is reproducible from a seed.
  Choices choices();

  /// Opens a channel for messages between the instances of this service on all nodes.
  ///
  /// Several channels of a node may use the same codes, if the same one is opened first on all
  /// nodes.
  ///
  /// @param messages the message types. Their codes must be at least [Channel#CODE_MIN]
  /// @param receiver the callback for incoming messages
  /// @throws IllegalArgumentException if a code is too low
  <M> Channel<M> channel(MessageTable<M> messages, Carrier carrier, Receiver<M> receiver);

  /// Opens a channel like [#channel(MessageTable, Carrier, Receiver)], deriving the encoding from a
  /// record or a sealed interface of records.
  ///
  /// Components must be primitive or boxed values, strings, enums or [NodeId]s, or records, sealed
  /// interfaces of records, arrays, lists, sets, maps or `Optional`s of these. None may be null.
  /// Codes and fields are numbered in declaration order, so all nodes need the same declarations.
  ///
  /// @throws IllegalArgumentException if the messages have any other type
  default <M> Channel<M> channel(Class<M> messages, Carrier carrier, Receiver<M> receiver) {
    return channel(PlainMessages.table(messages), carrier, receiver);
  }

  /// Creates a set of timers, each identified by a key. When a timer fires, `onFired` is called
  /// with its key.
  <K> Timers<K> timers(Consumer<K> onFired);

  /// Runs the action now and then once every period. Call it in [Service#start] or later.
  default void every(Duration period, Runnable action) {
    new Repetition(this, period, action).runAndReschedule();
  }

  /// Creates a value that survives restarts. Call it in the service's constructor.
  ///
  /// @param name the base name of the value's files. It consists of lower-case letters, digits and
  ///   dashes, and must be unique among the node's services
  /// @throws IllegalArgumentException if the name is in use or contains other characters
  DurableValue value(String name);

  /// Creates a value like [#value(String)] that holds a record. Its components must have types that
  /// [#channel(Class, Carrier, Receiver)] allows. When you add a component, put it last, so that
  /// data saved earlier stays readable.
  ///
  /// @param initial the value until the first save
  /// @throws IllegalArgumentException if a component has any other type
  default <R extends Record> DurableRecord<R> value(String name, R initial) {
    return new DurableRecord<>(value(name), initial);
  }

  /// Creates a key-value store that survives restarts. Call it in the service's constructor.
  ///
  /// @param name the base name of the store's files. It consists of lower-case letters, digits and
  ///   dashes, and must be unique among the node's services
  /// @throws IllegalArgumentException if the name is in use or contains other characters
  DurableKeys keys(String name);

  /// Registers the handler for requests that other nodes send to this subject with [#call].
  ///
  /// @throws IllegalArgumentException if the subject already has a handler
  void serve(String subject, Handler handler);

  /// Sends a request to another member, without retries.
  ///
  /// @param done the callback for the response, or for the reason why there is none. It is called
  ///   once, after this method has returned
  void call(NodeId to, String subject, byte[] body, long timeoutNanos, Consumer<Outcome> done);

  /// Sends a one-way message to another member, without retries. The member's handler for the
  /// subject receives it, unless the connection breaks first.
  ///
  /// @return an empty string if the message was sent, and otherwise the reason why it was not
  String tell(NodeId to, String subject, byte[] body);

  /// Registers the handler for one type of [Question] that the application asks its node.
  ///
  /// @param handler a function that receives the question and a callback. It must call the callback
  ///   once with the answer, either immediately or later
  /// @throws IllegalArgumentException if another service already answers this type
  <A, Q extends Question<A>> void answer(Class<Q> question, BiConsumer<Q, Consumer<A>> handler);

  /// Emits a trace event for logs and checkers.
  void trace(TraceEvent event);

  /// Emits a trace event with free text, such as `got the lease`.
  default void trace(String text) {
    trace(new Remark(text));
  }
}
