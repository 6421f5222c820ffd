package dev.dcore.node.internal.members;

import dev.dcore.io.internal.loop.SeedSources;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.membership.former.WriteOff;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.EventRefused;
import dev.dcore.node.Messages;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.internal.base.NodeHealth;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.StoreFeature;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;

/// A node's membership operations: changing its own tags and phase, joining, sending events, and
/// querying other members. The public methods with the same names in `Node` and `Cluster` document
/// the contracts. Thread-safe.
public final class MembersFeature implements Feature, Served {
  private final NodeContext context;
  private final Metadata configuredTags;
  private final Surveyor surveyor;
  private final Reports reports;
  private final List<SelfListener> listeners = new CopyOnWriteArrayList<>();
  private final Object tagsLock = new Object();

  /// Called after this node has changed its tags, or has started or stopped draining.
  @FunctionalInterface
  public interface SelfListener {
    void changed(Metadata tags, boolean draining);
  }

  public MembersFeature(
      NodeContext context, StoreFeature store, Messages messages, Metadata configuredTags) {
    this.configuredTags = configuredTags;
    this.context = context;
    this.surveyor = new Surveyor(context, messages);
    this.reports = new Reports(context, store, messages);
  }

  @Override
  public void serve(Server server) {
    routes().serve(server);
  }

  public MemberRoutes routes() {
    return new MemberRoutes(context, this);
  }

  public Surveyor surveyor() {
    return surveyor;
  }

  public Reports reports() {
    return reports;
  }

  public void onSelfChange(SelfListener listener) {
    listeners.add(listener);
  }

  public Map<String, String> tags() {
    List<Member> members = context.members();
    if (members.isEmpty()) {
      throw new IllegalStateException("the node is stopped");
    }
    return members.getFirst().metadata().asMap();
  }

  public void tags(Map<String, String> tags) {
    Metadata metadata = keepingKind(tags);
    synchronized (tagsLock) {
      if (!context.submit(new Command.SetMetadata(metadata))) {
        throw context.isStopped()
            ? new IllegalStateException("the node is stopped")
            : new TooManyRequests();
      }
    }
    notifyListeners(metadata, context.phase());
  }

  /// The tags that say what kind of member this is last for its whole run.
  private Metadata keepingKind(Map<String, String> tags) {
    Metadata given = Metadata.of(tags);
    for (Flag flag : Flag.values()) {
      if (flag.marks(configuredTags)) {
        given = flag.mark(given);
      } else if (flag.marks(given)) {
        throw new IllegalArgumentException(
            "the tag " + flag.tag() + " changes only with its option, at a restart");
      }
    }
    Metadata wanted = given;
    var grace = Temporary.grace(configuredTags);
    if (Temporary.grace(wanted).isPresent() && !Temporary.grace(wanted).equals(grace)) {
      throw new IllegalArgumentException(
          "the tag " + Temporary.TAG + " changes only with the option temporary, at a restart");
    }
    return grace.map(time -> Temporary.mark(wanted, time)).orElse(wanted);
  }

  public Map<String, String> changeTags(Map<String, String> set, Collection<String> delete) {
    synchronized (tagsLock) {
      Map<String, String> changed = tags();
      delete.forEach(changed::remove);
      changed.putAll(set);
      tags(changed);
      return keepingKind(changed).asMap();
    }
  }

  public CompletableFuture<Phase> drain(boolean on) {
    return context
        .command(ticket -> new Command.Drain(ticket, on))
        .thenApplyAsync(
            answer -> {
              Phase phase = ((Delivery.Drained) answer).phase();
              notifyListeners(Metadata.of(tags()), phase);
              return phase;
            },
            context.scheduler());
  }

  private void notifyListeners(Metadata tags, Phase phase) {
    listeners.forEach(listener -> listener.changed(tags, phase == Phase.DRAINING));
  }

  public List<Address> join(String member) throws UnknownHostException {
    return SeedSources.resolve(Address.parse(member)).stream()
        .filter(each -> context.submit(new Command.Join(each)))
        .toList();
  }

  public CompletableFuture<Optional<Member>> forceLeave(String member) {
    return context
        .command(ticket -> new Command.ForceLeave(ticket, member))
        .thenApply(answer -> Optional.ofNullable(((Delivery.ForcedToLeave) answer).before()));
  }

  public CompletableFuture<Void> writeOff(String member) {
    return context
        .ask(new Questions.Identify(member))
        .thenCompose(replica -> context.ask(new WriteOff(member, replica.orElse(null))))
        .thenCompose(
            result ->
                switch (result) {
                  case DONE -> CompletableFuture.completedFuture(null);
                  case UNKNOWN -> refused(ErrorCode.NOT_FOUND, unknown(member));
                  case LIVE ->
                      refused(
                          ErrorCode.FAILED_PRECONDITION,
                          member + " has neither died nor left: stop it first");
                });
  }

  String unknown(String member) {
    return context.name() + " does not know a member \"" + member + "\"";
  }

  private static CompletableFuture<Void> refused(ErrorCode code, String reason) {
    return CompletableFuture.failedFuture(new DcoreException(code, reason));
  }

  public CompletableFuture<Optional<MembersApi.Verdict>> explain(String member) {
    return context.scheduler().supply(() -> Explanation.of(context, member));
  }

  public CompletableFuture<NodeHealth> health() {
    return context
        .command(Command.AskHealth::new)
        .thenApply(
            answer -> {
              Delivery.Health health = (Delivery.Health) answer;
              return new NodeHealth(health.viewAgreement(), health.localHealth());
            });
  }

  public int protocol() {
    return ProtocolRange.spokenBy(
        context.members().stream()
            .filter(member -> member.state().participates())
            .map(Member::protocol)
            .toList());
  }

  /// Broadcasts an application's event to all members.
  ///
  /// @param payload the event's data. The array is not copied, so the caller must not modify it
  public CompletableFuture<Void> sendEvent(String name, byte[] payload, boolean coalesced) {
    return context
        .command(ticket -> new Command.SendEvent(ticket, name, payload, coalesced))
        .thenAccept(
            answer -> {
              String refused = ((Delivery.EventSent) answer).refused();
              if (!refused.isEmpty()) {
                // A running node refuses an event only if too many events are already in flight.
                ErrorCode code =
                    context.phase() == Phase.UP ? ErrorCode.OVERLOADED : ErrorCode.UNAVAILABLE;
                throw new CompletionException(new EventRefused(code, refused));
              }
            });
  }
}
