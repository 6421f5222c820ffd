package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.resources.Host;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.Messages;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.resources.ResourceMessages.Answer;
import dev.dcore.node.internal.coordination.resources.ResourceMessages.Call;
import dev.dcore.node.internal.messaging.MessageBus;
import dev.dcore.node.internal.messaging.Payloads;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Routes requests to resources, and serves the requests for resources that run on this node. A
/// *resource* is a unit of sharding, such as a key range, that one member owns at a time. Its
/// stored record (`Kept`) names the owner and, during a move, the target. Either is empty if there
/// is none.
///
/// A request goes to the last known owner. If that member has not started the resource yet, or has
/// already stopped it, it answers *away*, and the request is retried.
public final class ResourceCalls {
  /// How long to wait before reporting a resource as missing, because this node's list of resources
  /// may be out of date.
  private static final long LAG_NANOS = 1_000_000_000L;

  /// The initial backoff between attempts. It is short, because a new owner normally learns of its
  /// resource within milliseconds.
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(5);

  private static final Duration BACKOFF_MAX = Duration.ofMillis(200);

  private static final long PING_NANOS = 1_000_000_000L;

  /// An owner that has not replied for this long is pinged before it is sent a request. If the
  /// owner is dead, a request would end with an unknown outcome and could not be retried on the
  /// next owner. A ping is always safe to retry.
  private static final long FRESH_NANOS = 1_000_000_000L;

  /// A ping with this body asks the receiver to delay its reply until the resource has started.
  private static final byte[] WHEN_STARTED = {1};

  private final NodeContext context;
  private final Scheduler scheduler;
  private final Messages messages;
  private final Payloads payloads;
  private final ResourceDirectory directory;
  private final ResourceRuns runs;

  /// When each member last replied, by name.
  private final Map<String, Long> lastReplyNanos = new ConcurrentHashMap<>();

  /// The members that are about to take over a resource and have not yet answered their warm-up
  /// ping.
  private final Set<String> warmingUp = ConcurrentHashMap.newKeySet();

  ResourceCalls(NodeContext context, Messages messages, Payloads payloads, ResourceHost host) {
    this.context = context;
    this.scheduler = context.scheduler();
    this.messages = messages;
    this.payloads = payloads;
    this.directory = host.directory();
    this.runs = host.runs();
    messages.onUnordered(ResourceMessages.NAME, (body, _) -> answer(body));
  }

  public <A> CompletableFuture<A> request(
      String resource, String name, Object message, Class<A> answer, Duration timeout) {
    return scheduler.supply(
        () -> {
          try {
            byte[] body = payloads.encode(message);
            Call call = new Call(resource, name, body);
            return payloads.decodeAnswer(ask(call, timeout), answer);
          } catch (KvStoreFailed e) {
            throw unreachable(name, e);
          } catch (IOException e) {
            throw Payloads.unsendable(name, e);
          }
        });
  }

  CompletableFuture<byte[]> request(
      ResourcesApi.Target target, String name, byte[] body, Duration timeout) {
    return scheduler.supply(
        () -> {
          long deadlineNanos = scheduler.nanoTime() + MessageBus.nanos(timeout);
          try {
            String resource = target.resource();
            if (resource == null) {
              resource =
                  nameOf(
                      Objects.requireNonNull(target.type()),
                      Objects.requireNonNull(target.key()),
                      deadlineNanos);
            }
            return ask(
                new Call(resource, name, body),
                Duration.ofNanos(deadlineNanos - scheduler.nanoTime()));
          } catch (KvStoreFailed e) {
            throw unreachable(name, e);
          }
        });
  }

  /// Finds the resource whose range contains the key. It waits briefly if there is none, because
  /// another node may have just created it.
  private String nameOf(String type, String key, long endNanos)
      throws KvStoreFailed, InterruptedException {
    var _ = directory.all(); // Wait for the initial load.
    Duration lag = Duration.ofNanos(Math.min(LAG_NANOS, endNanos - scheduler.nanoTime()));
    directory.awaitUntil(() -> directory.nameOf(type, key).isPresent(), lag);
    return directory
        .nameOf(type, key)
        .orElseThrow(
            () ->
                MessageBus.failed(
                    ErrorCode.NOT_FOUND,
                    "no resource of type " + type + " has the key \"" + key + "\""));
  }

  private static MessageFailed unreachable(String name, KvStoreFailed cause) {
    return new MessageFailed(
        ErrorCode.UNAVAILABLE, "\"" + name + "\" cannot be sent: " + cause.sentence());
  }

  private byte[] ask(Call call, Duration timeout) throws KvStoreFailed, InterruptedException {
    String name = call.resource();
    long startNanos = scheduler.nanoTime();
    long deadlineNanos = startNanos + MessageBus.nanos(timeout);
    Backoff backoff = scheduler.backoff(BACKOFF_FIRST, BACKOFF_MAX);
    while (true) {
      Kept stored = directory.all().get(name);
      long now = scheduler.nanoTime();
      if (now - startNanos > LAG_NANOS) {
        requireServable(name, stored);
      }
      if (now >= deadlineNanos) {
        throw MessageBus.failed(
            ErrorCode.TIMEOUT, name + " did not answer in time: it is moving or starting");
      }
      if (stored != null && !stored.resource().target().isEmpty()) {
        warmUp(name, Host.nameOf(stored.resource().target()));
      }
      if (stored != null && !stored.resource().owner().isEmpty()) {
        Answer answer = ask(stored.resource().owner(), call, deadlineNanos - now);
        if (answer != null && answer.away()) {
          answer = tryNextOwner(call, deadlineNanos);
        }
        if (answer != null && !answer.away()) {
          if (!answer.failure().isEmpty()) {
            throw MessageBus.failed(
                answer.unhandled() ? ErrorCode.UNAVAILABLE : ErrorCode.INDETERMINATE,
                answer.failure());
          }
          return answer.body();
        }
      }
      directory.awaitChange(name, stored, backoff.next());
      if (ResourceDirectory.revisionOf(directory.get(name))
          != ResourceDirectory.revisionOf(stored)) {
        backoff.reset();
      }
    }
  }

  /// During a move, sends the request to the next owner as soon as a ping confirms that the
  /// resource has started. This is faster than waiting for the store to report the new owner.
  ///
  /// @return null if the request was definitely not handled
  private @Nullable Answer tryNextOwner(Call call, long endNanos) {
    Kept stored = directory.get(call.resource());
    if (stored == null) {
      return null;
    }
    String target = stored.resource().target();
    String next = target.isEmpty() ? stored.resource().owner() : target;
    Call ping = new Call(call.resource(), ResourceMessages.PING, WHEN_STARTED);
    // Leave half of the time for the request itself.
    long wait = Math.min(PING_NANOS, (endNanos - scheduler.nanoTime()) / 2);
    return wait > 0 && repliedRecently(Host.nameOf(next)) && pingSucceeds(next, ping, wait)
        ? ask(next, call, Math.max(wait, endNanos - scheduler.nanoTime()))
        : null;
  }

  /// Pings the next owner while the current one is still serving. That opens the connection and
  /// warms up a newly started program before the handover.
  private void warmUp(String resource, String next) {
    if (next.equals(context.name()) || repliedRecently(next) || !warmingUp.add(next)) {
      return;
    }
    byte[] ping = Call.CODEC.encode(ping(resource));
    Duration pingTimeout = Duration.ofNanos(PING_NANOS);
    var _ =
        messages
            .request(next, ResourceMessages.NAME, ping, byte[].class, pingTimeout)
            .whenComplete(
                (answer, _) -> {
                  if (answer != null) {
                    lastReplyNanos.put(next, scheduler.nanoTime());
                  }
                  warmingUp.remove(next);
                });
  }

  private boolean repliedRecently(String member) {
    Long last = lastReplyNanos.get(member);
    return last != null && scheduler.nanoTime() - last <= FRESH_NANOS;
  }

  private static Call ping(String resource) {
    return new Call(resource, ResourceMessages.PING, new byte[0]);
  }

  /// Whether the owner runs a resource now.
  public boolean isRunning(String name, String owner) {
    return pingSucceeds(owner, ping(name), PING_NANOS);
  }

  private boolean pingSucceeds(String host, Call ping, long nanos) {
    try {
      Answer answer = ask(host, ping, nanos);
      return answer != null && !answer.away();
    } catch (CompletionException _) {
      return false;
    }
  }

  private static void requireServable(String name, @Nullable Kept stored) {
    if (stored == null) {
      throw MessageBus.failed(ErrorCode.NOT_FOUND, "there is no resource " + name);
    }
    if (!stored.resource().owner().isEmpty() && !stored.resource().runs()) {
      String type = stored.resource().spec().type();
      throw MessageBus.failed(
          ErrorCode.FAILED_PRECONDITION,
          "no program runs resources of type " + type + ", so the request cannot be handled");
    }
  }

  /// Sends a request to one member, or handles it directly if that member is this node.
  ///
  /// @return the answer, or null if the request was definitely not handled
  private @Nullable Answer ask(String host, Call call, long nanos) {
    String owner = Host.nameOf(host);
    if (owner.equals(context.name())) {
      return answer(call);
    }
    boolean isPing = call.name().equals(ResourceMessages.PING);
    if (!isPing && !repliedRecently(owner) && !isRunning(call.resource(), host)) {
      return null;
    }
    try {
      byte[] body = Call.CODEC.encode(call);
      Duration left = Duration.ofNanos(nanos);
      byte[] answer =
          messages.request(owner, ResourceMessages.NAME, body, byte[].class, left).join();
      lastReplyNanos.put(owner, scheduler.nanoTime());
      return Payloads.read(Answer.CODEC, answer);
    } catch (CompletionException e) {
      if (e.getCause() instanceof MessageFailed failed && !failed.indeterminate()) {
        return null;
      }
      throw e;
    } catch (IOException e) {
      throw MessageBus.failed(
          ErrorCode.INDETERMINATE, "the answer of " + owner + " cannot be read: " + e.getMessage());
    }
  }

  private byte[] answer(byte[] body) throws IOException {
    return Answer.CODEC.encode(answer(Payloads.read(Call.CODEC, body)));
  }

  /// Admits a request to a local resource. Returns null if the resource is not running here.
  private @Nullable Ownership enter(Call call) {
    try {
      Ownership resource = runs.owned(call.resource());
      // A ping with a body (WHEN_STARTED) waits for a resource that is still being prepared here.
      boolean waits = call.name().equals(ResourceMessages.PING) && call.body().length > 0;
      if (resource != null && resource.isPreparing() && waits) {
        // Wait for the preparation to end. Starting the resource creates a new Ownership, so look
        // it up again.
        boolean _ = resource.enter();
        resource = runs.owned(call.resource());
      }
      return resource != null && !resource.isPreparing() && resource.enter() ? resource : null;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  private Answer answer(Call call) {
    Ownership resource = enter(call);
    if (resource == null) {
      return Answer.AWAY;
    }
    Answer answer;
    boolean replyValid;
    try (OrderlyStop.Work _ = context.orderlyStop().track()) {
      answer = handle(resource, call);
    } finally {
      replyValid = resource.exit();
    }
    if (replyValid || answer.unhandled()) {
      return answer;
    }
    return call.name().equals(ResourceMessages.PING)
        ? Answer.AWAY
        : Answer.failed(
            context.name() + " stopped " + resource.name() + " before the request had ended",
            false);
  }

  private Answer handle(Ownership resource, Call call) {
    if (call.name().equals(ResourceMessages.PING)) {
      return Answer.of(new byte[0]);
    }
    try {
      var request = new EncodedRequest(call.name(), call.body(), payloads);
      Object answer =
          resource.asOwner(() -> runs.handlerOf(resource).handle(resource.handle(), request));
      return Answer.of(payloads.encode(answer));
    } catch (Throwable e) {
      return Answer.failed(Failures.lineOf(e), e instanceof RequestUnhandled);
    }
  }

  /// A request whose body is decoded on demand.
  public static final class EncodedRequest extends ResourceRequest {
    private final String name;
    private final byte[] body;
    private final Payloads payloads;

    EncodedRequest(String name, byte[] body, Payloads payloads) {
      this.name = name;
      this.body = body;
      this.payloads = payloads;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public <T> T as(Class<T> type) throws IOException {
      return payloads.decode(body, type);
    }
  }
}
