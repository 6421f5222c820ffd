package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.cluster.FailureDetector;
import dev.dcore.kernel.cluster.GossipPolicy;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.TimerQueue;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.RequestMessage;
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
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs a node's [Service]s, and implements the [Host] that gives each service access to messages,
/// requests, timers and storage.
///
/// Messages, timers, events and *questions* (typed requests from the local application) all reach
/// the services through one queue, so a service is never called reentrantly. Services start only
/// after their saved data is loaded.
final class Services implements Part {
  /// Names that are valid in a file name on every system.
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,39}");

  private record Timer(HostTimers<?> owner, Object key) {}

  private final Loop loop;
  private final Swim swim;
  private final Predicate<NodeId> isWrittenOff;
  private final ServiceChannels channels;
  private final Requests requests;
  private final DatagramCalls datagramCalls;
  private final EffectQueue<Runnable> queue;
  private final Choices choices;
  private final SharedDisk disk;
  private final Runnable onLoaded;
  private final String cluster;
  private final String name;
  private final Map<String, SavedValue> values = new LinkedHashMap<>();
  private final Map<String, ServiceKeys> keys = new LinkedHashMap<>();
  private final List<Service> services = new ArrayList<>();
  private final TimerQueue<Timer> timers = new TimerQueue<>();
  private final Map<Class<?>, BiConsumer<Object, Consumer<Object>>> questionHandlers =
      new LinkedHashMap<>();

  /// Questions that arrived before the services started.
  private final List<RuntimeInput.Consulted> deferredQuestions = new ArrayList<>();

  /// The number of values and key sets that are still being loaded.
  private int pendingLoads;

  private @Nullable StableView view;
  private int createdCount;
  private boolean started;
  private NodeId self = NodeId.NONE;

  /// @param onLoaded a callback that runs once the saved data of all services has been loaded. It
  ///   does not run if no service uses storage
  Services(
      Loop loop,
      Swim swim,
      Predicate<NodeId> isWrittenOff,
      FrameRouter router,
      Requests requests,
      EffectQueue<Runnable> queue,
      Choices choices,
      SharedDisk disk,
      NodeConfig config,
      Runnable onLoaded) {
    this.disk = disk;
    this.cluster = config.cluster();
    this.name = config.settings().name();
    this.onLoaded = onLoaded;
    this.loop = loop;
    this.swim = swim;
    this.isWrittenOff = isWrittenOff;
    this.channels = new ServiceChannels(router);
    this.requests = requests;
    this.queue = queue;
    this.choices = choices;
    this.datagramCalls = new DatagramCalls(host("datagrams"), router, requests, queue::handle);
  }

  /// Creates the services, in order.
  void add(List<Service.Factory> factories) {
    for (Service.Factory factory : factories) {
      try {
        Service _ = create(factory::create);
      } catch (RuntimeException e) {
        throw new IllegalArgumentException("a service cannot be created: " + e, e);
      }
    }
  }

  private <S extends Service> S create(Function<Host, S> factory) {
    S service = factory.apply(host("service-" + createdCount++));
    services.add(Objects.requireNonNull(service, "its factory returned null"));
    return service;
  }

  /// Creates a host with its own source of random choices.
  ///
  /// @param name the label that identifies that source
  Host host(String name) {
    return new ServiceHost(choices.of(name));
  }

  /// Begins to read what services have saved.
  void load() {
    pendingLoads = values.size() + keys.size();
    values.values().forEach(SavedValue::load);
    keys.values().forEach(ServiceKeys::load);
  }

  private void onLoaded() {
    pendingLoads--;
    if (pendingLoads == 0) {
      onLoaded.run();
    }
  }

  boolean loaded() {
    return pendingLoads == 0;
  }

  /// Sets the node's id. After this call, the node's built-in components may use their hosts.
  void setIdentity(NodeIdentity identity) {
    self = identity.id();
    keys.values().forEach(each -> each.start(self));
  }

  /// Starts the services. Called after the node's other parts have started, so the member list
  /// already contains this node.
  void startAll(NodeIdentity identity) {
    started = true;
    services.forEach(service -> queue.handle(() -> service.start(identity)));
    if (view != null) {
      onStableView(view);
    }
    deferredQuestions.forEach(this::onConsulted);
    deferredQuestions.clear();
  }

  @Override
  public void onMember(MemberEvent event) {
    // Earlier events are not needed, because a service reads the current members when it starts.
    if (started) {
      services.forEach(service -> queue.handle(() -> service.onMember(event)));
    }
  }

  void onStableView(StableView next) {
    view = next;
    if (started) {
      services.forEach(service -> queue.handle(() -> service.onStableView(next)));
    }
  }

  @Override
  public long deadlineNanos() {
    long next = timers.nextDeadlineNanos();
    for (ServiceKeys each : keys.values()) {
      next = Math.min(next, each.deadlineNanos());
    }
    return next;
  }

  void onTurnEnded() {
    keys.values().forEach(ServiceKeys::onTurnEnded);
  }

  @Override
  public void onWoken() {
    keys.values().forEach(ServiceKeys::onWoken);
    long now = loop.nowNanos();
    TimerQueue.Due<Timer> due = timers.poll(now);
    while (due != null) {
      Timer timer = due.key();
      queue.handle(() -> timer.owner.fire(timer.key));
      due = timers.poll(now);
    }
  }

  /// Passes a question of the application to the service that handles its type.
  void onConsulted(RuntimeInput.Consulted consult) {
    if (!started) {
      deferredQuestions.add(consult);
      return;
    }
    BiConsumer<Object, Consumer<Object>> handler =
        questionHandlers.get(consult.question().getClass());
    if (handler == null) {
      String kind = consult.question().getClass().getSimpleName();
      Outcome outcome =
          new Outcome.Rejected(ErrorCode.UNSUPPORTED, "no service of this node answers " + kind);
      loop.deliver(new Delivery.Completed(consult.ticket(), outcome));
      return;
    }
    queue.handle(() -> handler.accept(consult.question(), new Answer(consult)));
  }

  /// Passes a question to the service that handles its type, and the answer to `onAnswer`. Does
  /// nothing if there is no such service.
  @SuppressWarnings("unchecked") // The handler of a Question<A> answers with an A.
  <A> void ask(Question<A> question, Consumer<A> onAnswer) {
    BiConsumer<Object, Consumer<Object>> handler = questionHandlers.get(question.getClass());
    if (handler != null) {
      queue.handle(() -> handler.accept(question, answer -> onAnswer.accept((A) answer)));
    }
  }

  private void requireStarted() {
    if (self.equals(NodeId.NONE)) {
      throw new IllegalStateException(
          "a service can send, call and set timers only from start() on, not in its constructor");
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /// Delivers the first answer to a question, and ignores later ones.
  private final class Answer implements Consumer<Object> {
    private final RuntimeInput.Consulted consult;
    private boolean answered;

    Answer(RuntimeInput.Consulted consult) {
      this.consult = consult;
    }

    @Override
    public void accept(Object answer) {
      if (!answered) {
        answered = true;
        consult.answer().accept(answer);
        Outcome outcome = new Outcome.Ok(new byte[0]);
        loop.deliver(new Delivery.Completed(consult.ticket(), outcome));
      }
    }
  }

  private final class HostTimers<K> implements Timers<K> {
    private final Consumer<K> due;

    HostTimers(Consumer<K> due) {
      this.due = due;
    }

    @Override
    public void set(K key, long delayNanos) {
      requireStarted();
      timers.set(new Timer(this, key), loop.nowNanos() + delayNanos);
    }

    @Override
    public void cancel(K key) {
      timers.cancel(new Timer(this, key));
    }

    @SuppressWarnings("unchecked") // Every key was passed to set(), so it is a K.
    void fire(Object key) {
      due.accept((K) key);
    }
  }

  /// The node, as one service sees it.
  private final class ServiceHost implements Host {
    private final Choices choices;

    ServiceHost(Choices choices) {
      this.choices = choices;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public <S extends Service> S use(Function<Host, S> factory) {
      requireConstructing("use another service");
      return create(factory);
    }

    @Override
    public void failureDetector(FailureDetector detector) {
      requireConstructing("replace the failure detector");
      swim.use(detector);
    }

    @Override
    public void gossipPolicy(GossipPolicy policy) {
      requireConstructing("replace the gossip policy");
      swim.use(policy);
    }

    private void requireConstructing(String action) {
      require(self.equals(NodeId.NONE), "a service must " + action + " in its constructor");
    }

    @Override
    public long nowNanos() {
      return loop.nowNanos();
    }

    @Override
    public long wallMillis() {
      return loop.wallMillis();
    }

    @Override
    public List<Member> members() {
      return swim.members();
    }

    @Override
    public @Nullable Member member(NodeId id) {
      return swim.member(id);
    }

    @Override
    public Optional<StableView> stableView() {
      return Optional.ofNullable(view);
    }

    @Override
    public boolean isWrittenOff(NodeId id) {
      return isWrittenOff.test(id);
    }

    @Override
    public Choices choices() {
      return choices;
    }

    @Override
    public <M> Channel<M> channel(MessageTable<M> messages, Carrier carrier, Receiver<M> receiver) {
      ToIntBiFunction<Address, M> wire =
          channels.open(
              messages,
              carrier,
              (sender, message) -> {
                if (member(sender) != null) {
                  queue.handle(() -> receiver.receive(sender, message));
                }
              });
      return (to, message) -> {
        requireStarted();
        Member member = member(to);
        if (to.equals(self)) {
          queue.handle(() -> receiver.receive(self, message));
        } else if (member != null) {
          int oversizeBytes = wire.applyAsInt(member.address(), message);
          if (oversizeBytes > 0) {
            trace(
                new RuntimeTrace.MessageTooLarge(
                    message.getClass().getSimpleName(),
                    oversizeBytes,
                    Frame.STREAM_BODY_BYTES_MAX));
          }
        }
      };
    }

    @Override
    public <K> Timers<K> timers(Consumer<K> due) {
      return new HostTimers<>(due);
    }

    @Override
    public DurableValue value(String name) {
      requireName(name);
      SavedValue value = new SavedValue(loop, queue, disk, name, Services.this::onLoaded);
      require(values.putIfAbsent(name, value) == null, "the value " + name + " is already in use");
      return value;
    }

    @Override
    public DurableKeys keys(String name) {
      requireName(name);
      ServiceKeys created =
          new ServiceKeys(
              loop, queue, disk, cluster, name, choices.of(name), Services.this::onLoaded);
      require(keys.putIfAbsent(name, created) == null, "the keys " + name + " are already in use");
      return created;
    }

    private void requireName(String name) {
      requireConstructing("open its values and keys");
      require(
          NAME.matcher(name).matches(),
          "a name needs 1 to 40 lower-case letters, digits or dashes, and no leading dash");
    }

    @Override
    public void serve(String subject, Handler handler) {
      require(requests.serve(subject, handler), subject + " already has a handler");
    }

    @Override
    public void call(
        NodeId to, String subject, byte[] body, long timeoutNanos, Consumer<Outcome> done) {
      requireStarted();
      Member member = member(to);
      if (to.equals(self)) {
        requests.callSelf(self, subject, body, timeoutNanos, done);
      } else if (member == null) {
        queue.handle(
            () -> done.accept(new Outcome.Rejected(ErrorCode.NOT_FOUND, to + " is not a member")));
      } else if (body.length > RequestMessage.BODY_BYTES_MAX) {
        String why = "the body has more than " + RequestMessage.BODY_BYTES_MAX + " bytes";
        queue.handle(() -> done.accept(new Outcome.Rejected(ErrorCode.LIMIT_EXCEEDED, why)));
      } else if (DatagramCalls.carries(subject)) {
        datagramCalls.call(member, subject, body, timeoutNanos, done);
      } else {
        requests.call(to, member.address(), subject, body, timeoutNanos, done);
      }
    }

    @Override
    public String tell(NodeId to, String subject, byte[] body) {
      requireStarted();
      Member member = member(to);
      if (to.equals(self)) {
        requests.serve(self, subject, body, _ -> {});
      } else if (member == null) {
        return to + " is not a member";
      } else if (body.length > RequestMessage.BODY_BYTES_MAX) {
        return "the body has more than " + RequestMessage.BODY_BYTES_MAX + " bytes";
      } else {
        requests.tell(to, member.address(), subject, body);
      }
      return ""; // An empty error means success.
    }

    @Override
    @SuppressWarnings("unchecked") // The map pairs each class with its handler.
    public <A, Q extends Question<A>> void answer(
        Class<Q> question, BiConsumer<Q, Consumer<A>> handler) {
      BiConsumer<Object, Consumer<Object>> erased =
          (asked, answer) -> handler.accept((Q) asked, answer::accept);
      require(
          questionHandlers.putIfAbsent(question, erased) == null,
          question.getSimpleName() + " already has a handler");
    }

    @Override
    public void trace(TraceEvent event) {
      loop.trace(event);
    }
  }
}
