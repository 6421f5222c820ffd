package dev.dcore.sim.check.model;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.FailureDetector;
import dev.dcore.kernel.cluster.GossipPolicy;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.internal.wire.Envelope;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Handler;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Receiver;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The [Host] on which a user's services run during model checking. The node's state consists of
/// all objects reachable from this host, including the services. The host has no membership
/// protocol and no real files. A [Turn] supplies the clock and the random choices for each step,
/// and collects the step's effects.
final class ModelHost implements Host {
  /// Maximum number of callbacks in one step. Beyond this, the node is assumed to be sending itself
  /// messages forever.
  private static final int CALLBACKS_MAX = 100_000;

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,39}");

  /// Wraps a channel's codecs, so that they do not count as part of the node's state.
  private record Codecs<M>(MessageTable<M> table) implements Shape.Stateless {}

  private record ModelChannel<M>(
      ModelHost host, long id, Codecs<M> codecs, boolean stream, Receiver<M> receiver)
      implements Channel<M> {
    @Override
    public void send(NodeId to, M message) {
      host.requireStarted();
      if (to.equals(ModelHost.id(host.node))) {
        host.turn.note(() -> "tells itself " + message);
        host.later(() -> receiver.receive(to, message));
      } else if (host.member(to) != null) {
        var frame =
            new Message.Frame(id, codecs.table.typeOf(message), codecs.table.encode(message));
        if (frame.body().length > Frame.STREAM_BODY_BYTES_MAX) {
          throw new NotCheckable(
              "a message of " + frame.body().length + " bytes is too large to send");
        }
        host.send(to, stream, frame, () -> String.valueOf(decode(frame)));
      }
    }

    M decode(Message.Frame frame) {
      try {
        return codecs.table.decode(frame.code(), frame.body().clone());
      } catch (MalformedFrame e) {
        throw new IllegalStateException("a message that was sent cannot be decoded", e);
      }
    }

    void receive(NodeId sender, Message.Frame frame) {
      receiver.receive(sender, decode(frame));
    }
  }

  /// The volatile state, which a crash destroys.
  private final class Boot {
    final List<Service> services = new ArrayList<>();
    final List<ModelChannel<?>> channels = new ArrayList<>();
    final ModelTimers timers = new ModelTimers(ModelHost.this);
    final ModelCalls calls = new ModelCalls(ModelHost.this, timers);
    final Map<Class<?>, BiConsumer<Object, Consumer<Object>>> questionHandlers =
        new LinkedHashMap<>();
    final Set<String> opened = new TreeSet<>();
    final Deque<Runnable> callbacks = new ArrayDeque<>();
    boolean started;

    /// The bit set of the client operations that await an answer.
    long operations;

    /// The bit set of the members that this node has declared dead.
    int dead;

    int uniqueNameCount;
  }

  private final Turn turn;
  private final int node;
  private final Map<String, Storage> disk = new TreeMap<>();
  private int starts;
  private @Nullable Boot boot;

  ModelHost(Turn turn, int node) {
    this.turn = turn;
    this.node = node;
  }

  static NodeId id(int node) {
    return new NodeId(0, node + 1L);
  }

  boolean up() {
    return boot != null;
  }

  int starts() {
    return starts;
  }

  List<Service> services() {
    return boot == null ? List.of() : boot.services;
  }

  /// Returns the pending timers, disk writes and client operations.
  Local.Status status() {
    if (boot == null) {
      return new Local.Status(false, List.of(), List.of(), 0);
    }
    List<Storage> stores = List.copyOf(disk.values());
    List<Integer> saves =
        IntStream.range(0, stores.size()).filter(i -> stores.get(i).saving()).boxed().toList();
    return new Local.Status(true, boot.timers.due(), saves, Long.bitCount(boot.operations));
  }

  int dead() {
    return boot == null ? 0 : boot.dead;
  }

  /// Creates the services without starting them.
  void create(List<Service.Factory> factories) {
    boot = new Boot();
    starts++;
    for (Service.Factory factory : factories) {
      Service _ = use(factory::create);
    }
  }

  @Override
  public <S extends Service> S use(Function<Host, S> factory) {
    require(!boot().started, "a service must use another service in its constructor");
    S service = Objects.requireNonNull(factory.apply(this), "a factory returned null");
    boot().services.add(service);
    return service;
  }

  @Override
  public String name() {
    return "n" + (node + 1);
  }

  @Override
  public void failureDetector(FailureDetector detector) {
    // The search itself declares members dead, at any time.
  }

  @Override
  public void gossipPolicy(GossipPolicy policy) {
    // The model has no gossip.
  }

  void onStart(List<Service.Factory> factories) {
    create(factories);
    boot().started = true;
    NodeIdentity self = new NodeIdentity(id(node), starts);
    services().forEach(service -> later(() -> service.start(self)));
    StableView view = stableView().orElseThrow();
    services().forEach(service -> later(() -> service.onStableView(view)));
  }

  void onCrash() {
    List<String> lost = new ArrayList<>();
    disk.forEach(
        (name, storage) -> {
          if (storage.crash(turn)) {
            lost.add(name);
          }
        });
    turn.detail = lost.isEmpty() ? null : "loses a save of " + String.join(" and ", lost);
    boot = null;
  }

  void onMessage(int from, Message.Payload payload) {
    switch (payload) {
      case Message.Frame frame ->
          boot().channels.stream()
              .filter(
                  channel ->
                      channel.id == frame.channel() && channel.codecs.table.knows(frame.code()))
              .findFirst()
              .ifPresent(channel -> channel.receive(id(from), frame));
      case Message.Request request -> boot().calls.onRequest(id(from), request);
      case Message.Response response -> boot().calls.onResponse(id(from), response);
    }
  }

  void onTimer(int index) {
    turn.detail = boot().timers.name(index);
    boot().timers.fire(index);
  }

  void onSaved(int index) {
    Map.Entry<String, Storage> saved = List.copyOf(disk.entrySet()).get(index);
    turn.detail = saved.getKey();
    saved.getValue().complete();
  }

  void onQuestion(int operation, Question<?> question) {
    BiConsumer<Object, Consumer<Object>> handler = boot().questionHandlers.get(question.getClass());
    if (handler == null) {
      throw new NotCheckable("no service answers " + question.getClass().getSimpleName());
    }
    turn.request = question;
    boot().operations |= 1L << operation;
    handler.accept(question, answer -> onAnswer(operation, answer));
  }

  private void onAnswer(int operation, @Nullable Object answer) {
    if ((boot().operations & (1L << operation)) != 0) {
      boot().operations &= ~(1L << operation);
      turn.answers.add(new Turn.Answer(operation, Answers.of(answer)));
      turn.note(() -> "answers " + answer);
    }
  }

  /// Declares a live member dead, or a dead one alive.
  void toggleLiveness(int peer) {
    boot().dead ^= 1 << peer;
    Member member = member(peer);
    if (!member.alive()) {
      boot().calls.onDied(member.id());
    }
    MemberEvent event =
        new MemberEvent(member.alive() ? MemberEvent.Kind.REVIVED : MemberEvent.Kind.DIED, member);
    services().forEach(service -> later(() -> service.onMember(event)));
  }

  /// Queries a service in order to evaluate a checked property. The query is not added to the
  /// client history.
  @SuppressWarnings("unchecked") // A Question<A> is always answered with an A.
  <A> void probe(Question<A> question, Consumer<A> answer) {
    BiConsumer<Object, Consumer<Object>> handler = boot().questionHandlers.get(question.getClass());
    if (handler != null) {
      handler.accept(question, result -> answer.accept((A) result));
      finishStep();
    }
  }

  /// Runs a callback after the current one, within the same step, as a real node's loop does.
  void later(Runnable callback) {
    boot().callbacks.add(callback);
  }

  void finishStep() {
    for (int count = 0; boot != null && !boot.callbacks.isEmpty(); count++) {
      Invariant.check(count < CALLBACKS_MAX, "the node sends itself messages endlessly");
      boot.callbacks.remove().run();
    }
  }

  void send(NodeId to, boolean stream, Message.Payload payload, Supplier<String> text) {
    if (to.equals(id(node))) {
      later(() -> onMessage(node, payload));
    } else {
      turn.sent.add(new Message(node, (int) to.low() - 1, stream, payload, text));
    }
  }

  long deadlineNanos(long delayNanos) {
    turn.usesTime |= turn.timed;
    return turn.timed
        ? turn.clocksNanos[node] + Math.clamp(delayNanos, 0, Clocks.DELAY_NANOS_MAX)
        : 0;
  }

  long uniqueName() {
    return Mix.combine(Mix.combine(Mix.finish(node + 1L), starts), boot().uniqueNameCount++);
  }

  void requireStarted() {
    if (!boot().started) {
      throw new IllegalStateException(
          "a service can send, save and set timers only from start() on, not in its constructor");
    }
  }

  static void require(boolean condition, String errorMessage) {
    if (!condition) {
      throw new IllegalArgumentException(errorMessage);
    }
  }

  private Boot boot() {
    return Invariant.present(boot, "the node is not running");
  }

  @Override
  public long nowNanos() {
    turn.clockRead = true;
    turn.usesTime = true;
    return turn.clocksNanos[node];
  }

  @Override
  public List<Member> members() {
    IntStream others = IntStream.range(0, turn.clocksNanos.length).filter(each -> each != node);
    return boot().started
        ? IntStream.concat(IntStream.of(node), others).mapToObj(this::member).toList()
        : List.of();
  }

  /// The model has one view, which lists the first process of every node.
  @Override
  public Optional<StableView> stableView() {
    Map<NodeId, Long> boots = new TreeMap<>();
    members().forEach(member -> boots.put(member.id(), 1L));
    return boots.isEmpty() ? Optional.empty() : Optional.of(StableView.of(1, 1, boots));
  }

  @Override
  public @Nullable Member member(NodeId id) {
    boolean known = id.high() == 0 && id.low() >= 1 && id.low() <= turn.clocksNanos.length;
    return known ? member((int) id.low() - 1) : null;
  }

  private Member member(int peer) {
    String name = "n" + (peer + 1);
    return new Member(
        id(peer),
        name,
        Simulation.address(name),
        (dead() & (1 << peer)) == 0 ? MemberState.ALIVE : MemberState.DEAD,
        Phase.UP,
        Incarnation.ofBoot(peer == node ? starts : 1),
        Metadata.EMPTY,
        ProtocolRange.OURS,
        -1);
  }

  @Override
  public Choices choices() {
    return Choices.recorded(0, "model", turn, false);
  }

  @Override
  public <M> Channel<M> channel(MessageTable<M> messages, Carrier carrier, Receiver<M> receiver) {
    require(
        IntStream.range(0, Channel.CODE_MIN).noneMatch(messages::knows),
        "a service's message codes are 128 to 255");
    long id =
        Envelope.channelOf(messages, boot().channels.stream().map(it -> it.codecs.table).toList());
    ModelChannel<M> channel =
        new ModelChannel<>(this, id, new Codecs<>(messages), carrier == Carrier.STREAM, receiver);
    boot().channels.add(channel);
    return channel;
  }

  @Override
  public <K> Timers<K> timers(Consumer<K> due) {
    return boot().timers.group(due);
  }

  @Override
  public DurableValue value(String name) {
    return (DurableValue) open("the value ", name, ModelValue::new);
  }

  @Override
  public DurableKeys keys(String name) {
    return (DurableKeys) open("the keys ", name, ModelKeys::new);
  }

  private Storage open(String kind, String name, Function<ModelHost, Storage> factory) {
    require(!boot().started, "a service must open its values and keys in its constructor");
    require(
        NAME.matcher(name).matches(),
        "a name needs 1 to 40 lower-case letters, digits or dashes, and no leading dash");
    require(boot().opened.add(kind + name), "the name " + name + " is already in use");
    return disk.computeIfAbsent(kind + name, _ -> factory.apply(this));
  }

  @Override
  public void serve(String subject, Handler handler) {
    boot().calls.serve(subject, handler);
  }

  @Override
  public void call(
      NodeId to, String subject, byte[] body, long timeoutNanos, Consumer<Outcome> done) {
    boot().calls.call(to, subject, body, timeoutNanos, done);
  }

  @Override
  public String tell(NodeId to, String subject, byte[] body) {
    return boot().calls.tell(to, subject, body);
  }

  @Override
  @SuppressWarnings("unchecked") // The map pairs each class with its handler.
  public <A, Q extends Question<A>> void answer(
      Class<Q> question, BiConsumer<Q, Consumer<A>> handler) {
    BiConsumer<Object, Consumer<Object>> erased =
        (request, answer) -> handler.accept((Q) request, answer::accept);
    require(
        boot().questionHandlers.putIfAbsent(question, erased) == null,
        question.getSimpleName() + " already has a handler");
  }

  @Override
  public void trace(TraceEvent event) {
    turn.note(() -> TraceText.of(event));
  }
}
