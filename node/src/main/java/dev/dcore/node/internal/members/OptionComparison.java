package dev.dcore.node.internal.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.SpanningTree;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Messages;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.json.JsonRecords;
import dev.dcore.node.internal.context.FanOut;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.members.MembersApi.Mismatches;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that all members agree on the [CommonOptions]. On a mismatch both sides only log a
/// warning, so that a rolling restart can change an option. Thread-safe.
///
/// If any two members differ, so do two neighbours in the [SpanningTree]. Only a member with
/// non-default options starts a comparison, since every mismatch involves such a member.
public final class OptionComparison implements Feature, Served {
  private static final Logger LOG = LoggerFactory.getLogger(OptionComparison.class);
  private static final String NAME = "dcore-options";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// The delay between attempts. Retries are needed because a member can join before it has
  /// registered its message handlers.
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private static final int ATTEMPTS_MAX = 5;

  /// Up to this many members, all compare with each other, so that each logs the warning.
  private static final int FEW_MEMBERS = 8;

  /// Members that appear within this time are handled together.
  private static final Duration BATCH = Duration.ofSeconds(1);

  /// How many recent warnings are remembered, to avoid repeating them.
  private static final int LOGGED_MAX = 64;

  private final NodeContext context;
  private final Messages messages;
  private final CommonOptions localOptions;

  /// The warnings that were logged recently. Guarded by `this`.
  private final SequencedSet<String> logged = new LinkedHashSet<>();

  /// The members that have been asked since they last appeared.
  private final Set<NodeId> asked = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean scheduled = new AtomicBoolean();

  public OptionComparison(NodeContext context, Messages messages, CommonOptions localOptions) {
    this.context = context;
    this.messages = messages;
    this.localOptions = localOptions;
    messages.onUnordered(
        NAME,
        (remoteOptions, from) -> {
          var _ = compare(from, remoteOptions);
          return JsonRecords.MESSAGES.encode(localOptions);
        });
  }

  @Override
  public void start() {
    if (!localOptions.areDefaults()) {
      Subscription _ = context.subscribe(context.memberChanges(), this::onChange);
    }
  }

  @Override
  public void serve(Server server) {
    server.serve(MembersApi.MISMATCHES, _ -> askAll());
  }

  private void onChange(MemberChange change) {
    if (change instanceof MemberChange.Resync all) {
      all.members().forEach(this::onAppeared);
    } else if (change instanceof MemberChange.Changed(_, var event)) {
      switch (event.kind()) {
        case JOINED, RESTARTED, REVIVED -> onAppeared(event.member());
        case DIED, LEFT -> asked.remove(event.member().id());
        case SUSPECTED, REFUTED, UPDATED, REAPED, REPLACED -> {}
      }
    }
  }

  private void onAppeared(Member member) {
    asked.remove(member.id());
    if (!scheduled.getAndSet(true)) {
      Executor later = context.scheduler().after(BATCH);
      var _ = CompletableFuture.runAsync(this::compareWithNeighbours, later);
    }
  }

  private void compareWithNeighbours() {
    scheduled.set(false);
    List<NodeId> neighbours = SpanningTree.neighbours(context.members(), _ -> true);
    List<Member> others = others();
    for (Member member : others) {
      if ((others.size() < FEW_MEMBERS || neighbours.contains(member.id()))
          && asked.add(member.id())) {
        var _ = context.scheduler().supply(() -> compareWith(member));
      }
    }
  }

  /// Returns whether the member answered.
  private boolean compareWith(Member member) throws IOException, InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX && !context.isStopped(); attempt++) {
      try {
        var _ = compare(member, ask(member, JsonRecords.MESSAGES.encode(localOptions)).get());
        return true;
      } catch (ExecutionException _) {
        context.scheduler().sleep(RETRY_DELAY);
      }
    }
    return false;
  }

  private Mismatches askAll() throws IOException, InterruptedException {
    Map<Member, CompletableFuture<byte[]>> responses = new LinkedHashMap<>();
    byte[] request = JsonRecords.MESSAGES.encode(localOptions);
    FanOut fanOut = new FanOut(context.scheduler());
    for (Member member : others()) {
      responses.put(member, fanOut.submit(() -> ask(member, request)));
    }
    SortedMap<String, CommonOptions> all = new TreeMap<>(Map.of(context.name(), localOptions));
    for (var each : responses.entrySet()) {
      try {
        all.put(each.getKey().name(), compare(each.getKey(), each.getValue().get()));
      } catch (ExecutionException _) {
        // The member is down.
      }
    }
    return new Mismatches(CommonOptions.mismatches(all));
  }

  private List<Member> others() {
    // The first member in the list is this node.
    return context.members().stream().skip(1).filter(it -> it.state().participates()).toList();
  }

  private CompletableFuture<byte[]> ask(Member member, byte[] request) {
    return messages.request(member.id().toString(), NAME, request, byte[].class, TIMEOUT);
  }

  /// Logs the differences, and returns the member's options.
  private synchronized CommonOptions compare(Member member, byte[] message) throws IOException {
    CommonOptions remoteOptions = JsonRecords.MESSAGES.decode(message, CommonOptions.class);
    SortedMap<String, CommonOptions> both = new TreeMap<>(Map.of(member.name(), remoteOptions));
    both.put(context.name(), localOptions);
    for (MembersApi.Mismatch each : CommonOptions.mismatches(both)) {
      if (logged.add(member.incarnation() + " " + each.problem())) {
        LOG.warn("{}", each.problem());
      }
      if (logged.size() > LOGGED_MAX) {
        logged.removeFirst();
      }
    }
    return remoteOptions;
  }
}
