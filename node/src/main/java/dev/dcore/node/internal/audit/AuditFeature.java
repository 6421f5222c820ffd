package dev.dcore.node.internal.audit;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.store.KvEra;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Codec;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.audit.AuditApi.Filter;
import dev.dcore.node.internal.audit.AuditApi.Silent;
import dev.dcore.node.internal.audit.AuditApi.Trail;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.FanOut;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Owns a node's [AuditLog], and serves [AuditApi] by asking every member to search its own log.
///
/// If the node serves the admin API, this class also feeds [Continuity], which detects gaps in the
/// audit trail. It reports when the node starts and stops, which members exist, and when the store
/// is restored from a backup.
public final class AuditFeature implements Feature, Served {
  private static final String SEARCH_MESSAGE = "dcore-audit";

  /// How often to poll the member list and the store's *era*, a number that changes whenever the
  /// store is restored from a backup. Polls are more frequent until the local replica first
  /// responds.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(AuditFeature.class);

  /// The sources of two kinds of audit events that are not API calls: restores of the store, and
  /// issued certificates.
  ///
  /// @param hasStore whether the node has a built-in key-value store
  /// @param credentials the directory with the node's certificates
  /// @param authority the directory of the certificate authority, if the node was started with one
  public record Sources(
      BooleanSupplier hasStore, @Nullable Path credentials, @Nullable Path authority) {}

  private final NodeContext context;
  private final Messages messages;
  private final AuditLog log;
  private final Sources sources;
  private final Continuity continuity;
  private final AtomicBoolean serving = new AtomicBoolean();

  public AuditFeature(NodeContext context, Messages messages, AuditLog log, Sources sources) {
    this.context = context;
    this.messages = messages;
    this.log = log;
    this.sources = sources;
    this.continuity = new Continuity(context.dataDirectory(), log, context.scheduler());
    messages.onUnordered(SEARCH_MESSAGE, (filter, _) -> searchLocal(filter));
  }

  /// Finds the audit feature among a node's features, and returns its log.
  public static AuditLog logOf(List<Feature> features) {
    return features.stream()
        .filter(AuditFeature.class::isInstance)
        .map(feature -> ((AuditFeature) feature).log)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void serve(Server server) {
    server.serve(AuditApi.SEARCH, filter -> searchAll(filter));
    if (serving.compareAndSet(false, true)) {
      continuity.onStart();
      log.record(Actor.MACHINE, startEntry());
      log.flush();
      log.keepOpenWhile(this::isRunning);
      context
          .scheduler()
          .execute(() -> poll(context.scheduler().backoff(INITIAL_BACKOFF, POLL_INTERVAL)));
    }
  }

  @Override
  public void release(boolean workEnded) {
    if (serving.getAndSet(false)) {
      continuity.onStop();
    }
  }

  /// Returns the entry that records the agent's start. It includes the serial number of the agent's
  /// certificate, because that certificate's issuance may not be in any member's log.
  private AuditEntry startEntry() {
    AuditEntry entry = new AuditEntry("agent.start", true).name(context.name());
    Path credentials = sources.credentials();
    try {
      return credentials == null
          ? entry
          : IssuedCertificates.describe(entry, Credentials.load(credentials).chain().getFirst());
    } catch (IOException _) {
      return entry.detail("serial", "unknown");
    }
  }

  private boolean isRunning() {
    return serving.get() && !context.isStopped();
  }

  /// Calls [#observe] and closes the log files periodically, until the node stops.
  private void poll(Backoff retries) {
    boolean running = isRunning();
    log.closeFiles();
    if (running) {
      context
          .scheduler()
          .after(observe() ? POLL_INTERVAL : retries.next())
          .execute(() -> poll(retries));
    }
  }

  /// Passes the current members and the store's era to [Continuity].
  ///
  /// @return whether the era could be read
  private boolean observe() {
    try {
      continuity.onMembers(context.members());
      OptionalLong era = sources.hasStore().getAsBoolean() ? readEra() : OptionalLong.of(0);
      era.ifPresent(continuity::onEra);
      return era.isPresent();
    } catch (IllegalStateException | CompletionException | MalformedFrame e) {
      LOG.debug("The node is stopping or overloaded, so the audit log will retry later", e);
      return false;
    }
  }

  /// Reads the store's era from the local replica, or returns empty if the replica has no data yet.
  /// The read goes straight to the event loop, so that it does not appear in the request metrics.
  private OptionalLong readEra() throws MalformedFrame {
    byte[] query = KvMessages.QUERIES.encode(KvEra.query());
    CompletableFuture<Delivery> answer =
        context.command(
            ticket -> new Command.Ask(ticket, query, ReadLevel.LOCAL, READ_TIMEOUT.toNanos()));
    return answer.join() instanceof Delivery.Completed(var _, Outcome.Ok(byte[] body))
            && KvMessages.ANSWERS.decode(body) instanceof KvAnswer.Found found
            && found.revision() > 0
        ? OptionalLong.of(KvEra.of(found))
        : OptionalLong.empty();
  }

  /// Searches this node's log. Searches run one at a time, to bound their memory and load.
  private synchronized byte[] searchLocal(byte[] filter) throws IOException {
    if (serving.get()) {
      boolean _ = observe();
    }
    Search search = log.search(Codec.JSON_RECORDS.decode(filter, Filter.class));
    searchCertificates(search, sources.credentials());
    searchCertificates(search, sources.authority());
    return Codec.JSON_RECORDS.encode(search.found(continuity.goneSince(search.from())));
  }

  private void searchCertificates(Search search, @Nullable Path directory) {
    try {
      if (directory != null) {
        search.read(IssuedCertificates.in(directory).open());
      }
    } catch (IOException _) {
      search.onGap(
          context.scheduler().now(), "the member cannot read the certificate log in " + directory);
    }
  }

  private Trail searchAll(Filter filter) throws IOException, InterruptedException {
    validateResult(filter);
    byte[] request = Codec.JSON_RECORDS.encode(filter);
    List<Silent> unansweredMembers = new ArrayList<>();
    Map<Member, CompletableFuture<byte[]>> responses = new LinkedHashMap<>();
    List<Member> members = context.members();
    FanOut fanOut = new FanOut(context.scheduler());
    for (Member member : members) {
      if (member.state().participates()) {
        String id = member.id().toString();
        responses.put(
            member,
            fanOut.submit(
                () ->
                    messages.request(id, SEARCH_MESSAGE, request, byte[].class, AuditApi.TIMEOUT)));
      } else {
        boolean dead = member.state() == MemberState.DEAD;
        unansweredMembers.add(new Silent(member.name(), dead ? "it is dead" : "it has left"));
      }
    }
    MergedTrail trail = new MergedTrail(filter.lines(), members);
    for (var each : responses.entrySet()) {
      String agent = each.getKey().name();
      try {
        trail.add(agent, Codec.JSON_RECORDS.decode(each.getValue().get(), Search.Found.class));
      } catch (ExecutionException e) {
        unansweredMembers.add(new Silent(agent, Failures.lineOf(Failures.causeOf(e))));
      }
    }
    return trail.finish(unansweredMembers);
  }

  /// Rejects a filter whose `result` is not a known value. A misspelt value would match nothing,
  /// and the user would wrongly conclude that no such events occurred.
  private static void validateResult(Filter filter) {
    String input = filter.result();
    String result = input == null ? LineFormat.OK : input.toUpperCase(Locale.ROOT);
    if (!List.of(LineFormat.OK, AuditApi.FAILED).contains(result)
        && ErrorCode.named(result).isEmpty()) {
      throw new IllegalArgumentException(
          "the result must be OK, FAILED or an error code such as PERMISSION_DENIED, not \"%s\""
              .formatted(input));
    }
  }
}
