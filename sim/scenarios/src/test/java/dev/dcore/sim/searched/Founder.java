package dev.dcore.sim.searched;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.ChoiceLog;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.internal.replica.bootstrap.Surroundings;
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
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Runs the production [Founding] on a host whose membership changes and timer firings are
/// scripted.
final class Founder implements Service, Host, Surroundings {
  enum Cue {
    LOOK,
    /// This node discovers the first node.
    MEET_FIRST
  }

  /// A node's durable bootstrap state.
  record Standing(List<NodeId> voters, boolean begun, boolean settled) {}

  private static final RecordCodec<Standing> STANDING =
      RecordCodec.<Standing>of("standing")
          .record(6, Configuration.CODEC, it -> Configuration.of(it.voters()))
          .flag(7, Standing::begun)
          .flag(8, Standing::settled)
          .build(
              in ->
                  new Standing(in.record(6, Configuration.CODEC).voters(), in.flag(7), in.flag(8)));

  private static final ChoiceLog QUIET = _ -> (_, _, quiet) -> quiet;

  /// Enough calls for three nodes to poll, prepare, accept, begin and poll again. Without a limit,
  /// two founders could preempt each other forever.
  private static final int CALLS_MAX = 15;

  private final Host host;
  private final FoundingSearch search;
  private final Script<Cue> script;
  private final Service founding;
  private Runnable attach;
  private Runnable look;
  private DurableValue file;
  private Standing standing;
  private WeakView weak;
  private int callsLeft;
  NodeId id;

  Founder(Host host, FoundingSearch search) {
    this.host = host;
    this.search = search;
    script = new Script<>(host, this::perform);
    founding = Founding.of(search.expected()).create(this);
  }

  @Override
  public void start(NodeIdentity self) {
    id = self.id();
    standing = read(file.get());
    weak = new WeakView(self, host.members());
    List<Cue> cues = search.scripts().get(weak.index());
    if (cues.contains(Cue.MEET_FIRST)) {
      weak.forget(1);
    }
    founding.start(self);
    attach.run();
    callsLeft = CALLS_MAX;
    script.play(cues);
  }

  private void perform(Cue cue) {
    if (cue == Cue.MEET_FIRST) {
      weak.set(1, MemberState.ALIVE);
    } else if (look != null) {
      look.run();
    }
  }

  Standing standing() {
    return standing;
  }

  private static Standing read(byte[] saved) {
    return saved.length == 0
        ? new Standing(List.of(), false, false)
        : STANDING.decodeOwn(saved, "founding");
  }

  // ----------------------------------------------------------------------------------- as its host

  @Override
  public long nowNanos() {
    return 0;
  }

  @Override
  public List<Member> members() {
    return weak.members();
  }

  @Override
  public Member member(NodeId member) {
    return weak.member(member);
  }

  @Override
  public Choices choices() {
    return Choices.recorded(0, "founding", QUIET, false);
  }

  /// The only timer that is ever set is the one for the next poll.
  @Override
  public <K> Timers<K> timers(Consumer<K> due) {
    return new Timers<>() {
      @Override
      public void set(K key, long delayNanos) {
        look = () -> due.accept(key);
      }

      @Override
      public void cancel(K key) {
        look = null;
      }
    };
  }

  /// Does nothing, because only a store's leader needs the periodic action.
  @Override
  public void every(Duration period, Runnable action) {}

  @Override
  public DurableValue value(String name) {
    if (!name.equals("founding")) {
      return host.value(name);
    }
    file = host.value(name);
    return new DurableValue() {
      @Override
      public byte[] get() {
        return file.get();
      }

      @Override
      public void save(byte[] value, Runnable saved) {
        file.save(
            value,
            () -> {
              standing = read(value);
              saved.run();
            });
      }
    };
  }

  /// Drops the calls of a node's initial poll, so that only the script starts a poll.
  @Override
  public void call(NodeId to, String subject, byte[] body, long timeout, Consumer<Outcome> done) {
    if (callsLeft > 0) {
      callsLeft--;
      host.call(to, subject, body, timeout, done);
    }
  }

  @Override
  public <A, Q extends Question<A>> void answer(Class<Q> question, BiConsumer<Q, Consumer<A>> by) {
    if (question == Attach.class) {
      attach = () -> by.accept(question.cast(new Attach(this)), _ -> {});
    }
  }

  @Override
  public <M> Channel<M> channel(MessageTable<M> messages, Carrier carrier, Receiver<M> receiver) {
    return host.channel(messages, carrier, receiver);
  }

  @Override
  public DurableKeys keys(String name) {
    return host.keys(name);
  }

  @Override
  public void serve(String subject, Handler handler) {
    host.serve(subject, handler);
  }

  @Override
  public String tell(NodeId to, String subject, byte[] body) {
    return host.tell(to, subject, body);
  }

  @Override
  public void trace(TraceEvent event) {
    host.trace(event);
  }

  // ----------------------------------------------------------------------------------- as its node

  @Override
  public List<String> unheard() {
    return List.of();
  }

  @Override
  public boolean isDismissed(NodeId member) {
    return false;
  }

  @Override
  public void blocked(String reason) {}

  @Override
  public long store() {
    return 0;
  }

  @Override
  public List<NodeId> ledVoters() {
    return List.of();
  }
}
