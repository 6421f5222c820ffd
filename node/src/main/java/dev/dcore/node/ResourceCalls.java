package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.Inventory.Kept;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.messaging.Payloads;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Requests to resources, wherever they are: a request goes to the owner that this node knows, and
/// again when that says that it has the resource no more, or not yet.
final class ResourceCalls {
  /// A change that this node has not heard of yet is there by then.
  private static final long LAG_NANOS = 1_000_000_000L;

  /// Pauses between two attempts: an owner hears of its resource within milliseconds, or takes
  /// longer.
  private static final long PAUSE_MILLIS = 5;

  private static final long PAUSE_MILLIS_MAX = 200;

  private static final long PING_NANOS = 1_000_000_000L;

  /// An owner that has answered so recently is asked at once. Another one may have died, and a
  /// request that it may have got cannot be sent to the next owner: so it first has to answer a
  /// ping.
  private static final long FRESH_NANOS = 1_000_000_000L;

  /// The body of a ping that the next owner answers when it runs the resource.
  private static final byte[] WHEN_STARTED = {1};

  private final Node node;
  private final Resources resources;
  private final ResourceRuns runs;

  /// When members answered last, by name.
  private final Map<String, Long> answered = new ConcurrentHashMap<>();

  /// Names of members that are being pinged because they prepare a resource.
  private final Set<String> greeted = ConcurrentHashMap.newKeySet();

  ResourceCalls(Node node, Resources resources, ResourceRuns runs) {
    this.node = node;
    this.resources = resources;
    this.runs = runs;
    node.messages().onBeside(ResourceRequest.NAME, (body, _) -> answer(body));
  }

  <A> CompletableFuture<A> request(
      String resource, String name, Object message, Class<A> answer, Duration timeout) {
    return Scheduler.SYSTEM.supply(
        () -> {
          try {
            byte[] body = node.messages().encode(message);
            ResourceRequest.Call call = new ResourceRequest.Call(resource, name, body);
            return node.messages().decodeAnswer(ask(call, timeout), answer);
          } catch (IOException | KvStoreFailed e) {
            throw Messages.unsendable(name, e);
          }
        });
  }

  private byte[] ask(ResourceRequest.Call call, Duration timeout)
      throws KvStoreFailed, InterruptedException {
    String name = call.resource();
    long began = System.nanoTime();
    long end = began + Messages.nanos(timeout);
    long pause = PAUSE_MILLIS;
    while (true) {
      Kept kept = resources.known(name);
      long now = System.nanoTime();
      if (now - began > LAG_NANOS) {
        requirePossible(name, kept);
      }
      if (now >= end) {
        throw Messages.failed(name + " did not answer in time: it is on its way", false);
      }
      if (kept != null && !kept.resource().target().isEmpty()) {
        greet(name, Host.nameOf(kept.resource().target()));
      }
      if (kept != null && !kept.resource().owner().isEmpty()) {
        ResourceRequest.Answer answer = ask(kept.resource().owner(), call, end - now);
        if (answer != null && answer.away()) {
          answer = askNext(call, end);
        }
        if (answer != null && !answer.away()) {
          if (!answer.failure().isEmpty()) {
            throw Messages.failed(answer.failure(), !answer.unhandled());
          }
          return answer.body();
        }
      }
      resources.awaitUntil(() -> changed(name, kept), pause);
      pause = changed(name, kept) ? PAUSE_MILLIS : Math.min(2 * pause, PAUSE_MILLIS_MAX);
    }
  }

  /// Asks the member that a stopped resource goes to, as soon as that says that it runs it: that is
  /// sooner than this node hears of it.
  ///
  /// @return null when it certainly was not handled
  private ResourceRequest.@Nullable Answer askNext(ResourceRequest.Call call, long endNanos) {
    Kept kept = resources.knownNow(call.resource());
    if (kept == null) {
      return null;
    }
    String target = kept.resource().target();
    String next = target.isEmpty() ? kept.resource().owner() : target;
    ResourceRequest.Call ping =
        new ResourceRequest.Call(call.resource(), ResourceRequest.PING, WHEN_STARTED);
    // Half of the time is for the request itself.
    long wait = Math.min(PING_NANOS, (endNanos - System.nanoTime()) / 2);
    return wait > 0 && isFresh(Host.nameOf(next)) && answers(next, ping, wait)
        ? ask(next, call, Math.max(wait, endNanos - System.nanoTime()))
        : null;
  }

  /// Pings the next owner while the last one still answers: a connection takes a while, and so does
  /// the first request of a program that has just started.
  private void greet(String resource, String next) {
    if (next.equals(node.name()) || isFresh(next) || !greeted.add(next)) {
      return;
    }
    byte[] ping = ResourceRequest.Call.CODEC.encode(ping(resource));
    Duration most = Duration.ofNanos(PING_NANOS);
    var _ =
        node.messages()
            .request(next, ResourceRequest.NAME, ping, byte[].class, most)
            .whenComplete(
                (answer, _) -> {
                  if (answer != null) {
                    answered.put(next, System.nanoTime());
                  }
                  greeted.remove(next);
                });
  }

  private boolean isFresh(String member) {
    Long last = answered.get(member);
    return last != null && System.nanoTime() - last <= FRESH_NANOS;
  }

  private static ResourceRequest.Call ping(String resource) {
    return new ResourceRequest.Call(resource, ResourceRequest.PING, new byte[0]);
  }

  private boolean changed(String name, @Nullable Kept before) {
    Kept now = resources.knownNow(name);
    return (now == null ? 0 : now.revision()) != (before == null ? 0 : before.revision());
  }

  /// Whether the owner runs a resource now.
  boolean isRunning(String name, String owner) {
    return answers(owner, ping(name), PING_NANOS);
  }

  private boolean answers(String host, ResourceRequest.Call ping, long nanos) {
    try {
      ResourceRequest.Answer answer = ask(host, ping, nanos);
      return answer != null && !answer.away();
    } catch (CompletionException _) {
      return false;
    }
  }

  private static void requirePossible(String name, @Nullable Kept kept) {
    if (kept == null) {
      throw Messages.failed("there is no resource " + name, false);
    }
    if (!kept.resource().owner().isEmpty() && !kept.resource().runs()) {
      String type = kept.resource().spec().type();
      throw Messages.failed(
          "no program runs resources of type " + type + ", so none answers", false);
    }
  }

  /// @return null when it certainly was not handled
  private ResourceRequest.@Nullable Answer ask(String host, ResourceRequest.Call call, long nanos) {
    String owner = Host.nameOf(host);
    if (owner.equals(node.name())) {
      return answer(call);
    }
    boolean isPing = call.name().equals(ResourceRequest.PING);
    if (!isPing && !isFresh(owner) && !isRunning(call.resource(), host)) {
      return null;
    }
    try {
      byte[] body = ResourceRequest.Call.CODEC.encode(call);
      Duration left = Duration.ofNanos(nanos);
      byte[] answer =
          node.messages().request(owner, ResourceRequest.NAME, body, byte[].class, left).join();
      answered.put(owner, System.nanoTime());
      return Payloads.read(ResourceRequest.Answer.CODEC, answer);
    } catch (CompletionException e) {
      if (e.getCause() instanceof MessageFailed failed && !failed.indeterminate()) {
        return null;
      }
      throw e;
    } catch (IOException e) {
      throw Messages.failed("the answer of " + owner + " cannot be read: " + e.getMessage(), true);
    }
  }

  private byte[] answer(byte[] body) throws IOException {
    return ResourceRequest.Answer.CODEC.encode(
        answer(Payloads.read(ResourceRequest.Call.CODEC, body)));
  }

  /// @return null when it does not run here
  private @Nullable OwnedResource enter(ResourceRequest.Call call) {
    try {
      OwnedResource resource = runs.owned(call.resource());
      boolean waits = call.name().equals(ResourceRequest.PING) && call.body().length > 0;
      if (resource != null && resource.isAwaited() && waits) {
        boolean _ = resource.enter(); // The one that starts takes its place.
        resource = runs.owned(call.resource());
      }
      return resource != null && !resource.isAwaited() && resource.enter() ? resource : null;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  private ResourceRequest.Answer answer(ResourceRequest.Call call) {
    OwnedResource resource = enter(call);
    if (resource == null) {
      return ResourceRequest.Answer.AWAY;
    }
    ResourceRequest.Answer answer;
    boolean counts;
    try (OrderlyStop.Work _ = node.orderlyStop().track()) {
      answer = handle(resource, call);
    } finally {
      counts = resource.exit();
    }
    if (counts || answer.unhandled()) {
      return answer;
    }
    return call.name().equals(ResourceRequest.PING)
        ? ResourceRequest.Answer.AWAY
        : ResourceRequest.Answer.failed(
            node.name() + " stopped " + resource.name() + " before the request had ended", false);
  }

  private ResourceRequest.Answer handle(OwnedResource resource, ResourceRequest.Call call) {
    if (call.name().equals(ResourceRequest.PING)) {
      return ResourceRequest.Answer.of(new byte[0]);
    }
    try {
      Object answer =
          runs.handlerOf(resource).handle(resource, new ResourceRequest(node.messages(), call));
      return ResourceRequest.Answer.of(node.messages().encode(answer));
    } catch (Throwable e) {
      return ResourceRequest.Answer.failed(
          Failures.lineOf(e), e instanceof ResourceRequest.Unhandled);
    }
  }
}
