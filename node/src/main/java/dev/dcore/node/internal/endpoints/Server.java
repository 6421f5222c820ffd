package dev.dcore.node.internal.endpoints;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.node.Subscription;
import dev.dcore.node.Watch;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.base.HttpCaller;
import dev.dcore.node.internal.base.Unfinished;
import dev.dcore.node.internal.base.metrics.AgentMetrics;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// The server side of an agent's admin API, which connects endpoints to their handlers. [Routes]
/// checks tokens and limits and writes the audit log. This class checks that the caller's access
/// rights (its *pass*) include the permission that the endpoint requires (its [Need]).
///
/// A handler runs on its own virtual thread, and may block. Its exceptions become responses:
///
/// - A [RequestRefused] is sent as it is.
/// - An `IllegalArgumentException` becomes a 400. That tells the client that nothing has changed,
///   so a handler must check its arguments before it writes.
/// - An `IllegalStateException` may be thrown after a write, so it becomes [Unfinished], which
///   means that the outcome is unknown.
/// - A failed call to the node is translated in the same way as by [Routes#await].
public final class Server {
  private static final int QUOTED_CHARS_MAX = 200;

  private final Routes routes;
  private final BiConsumer<Endpoint<?, ?>, Routes.BodyHandler> register;
  private final Gate gate;
  private final LocalCalls local;

  /// @param register a callback that registers an endpoint's handler in `routes`
  public Server(
      Routes routes,
      BiConsumer<Endpoint<?, ?>, Routes.BodyHandler> register,
      Gate gate,
      LocalCalls local) {
    this.local = local;
    this.gate = gate;
    this.routes = routes;
    this.register = register;
  }

  /// Checks the token of a request.
  public interface Gate {
    Client authenticate(Request request) throws RequestRefused;

    /// Throws if the store reports that the current caller's access ([Pass#current]) was revoked.
    void confirm() throws RequestRefused;
  }

  /// An authenticated caller.
  public interface Client {
    Pass pass();
  }

  /// Answers a request.
  @FunctionalInterface
  public interface Handler<Q, A> {
    A answer(Q arguments) throws Exception;
  }

  /// Answers a request, with access to its headers and its connection.
  @FunctionalInterface
  public interface HttpHandler<Q, A> {
    A answer(Q arguments, Request request) throws Exception;
  }

  public <Q, A> void serve(Endpoint<Q, A> endpoint, Handler<Q, A> handler) {
    local.add(endpoint, handler);
    respond(endpoint, (arguments, _) -> endpoint.answer(handler.answer(arguments)));
  }

  public <Q, A> void serve(Endpoint<Q, A> endpoint, HttpHandler<Q, A> handler) {
    respond(endpoint, (arguments, request) -> endpoint.answer(handler.answer(arguments, request)));
  }

  /// Serves an endpoint that streams the events of a watch; see [Routes#stream].
  ///
  /// @param open a handler that opens the watch for a request
  /// @param first a function that returns the initial events, which are sent before those of the
  ///   watch
  /// @param event a function that converts each item of the watch to an event
  public <Q, E extends Record, T, W extends Watch<T>> void stream(
      Endpoint<Q, Events<E>> endpoint,
      Handler<Q, W> open,
      Function<W, List<E>> first,
      Function<T, E> event) {
    stream(endpoint, (arguments, _) -> open.answer(arguments), first, event);
  }

  /// Like the other `stream` method, but `open` also receives the HTTP request.
  public <Q, E extends Record, T, W extends Watch<T>> void stream(
      Endpoint<Q, Events<E>> endpoint,
      HttpHandler<Q, W> open,
      Function<W, List<E>> first,
      Function<T, E> event) {
    respond(
        endpoint,
        (arguments, request) ->
            routes.<T, W>stream(
                () -> openWatch(each -> open.answer(each, request), arguments),
                watch -> first.apply(watch).stream().map(Json::object).toList(),
                next -> Json.object(event.apply(next))));
  }

  private static <Q, W> W openWatch(Handler<Q, W> open, Q arguments) throws RequestRefused {
    try {
      return open.answer(arguments);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw refusal(e);
    } catch (Exception e) {
      throw refusal(e);
    }
  }

  /// Serves an endpoint whose handler builds the HTTP response itself, to choose the media type or
  /// status.
  @SuppressWarnings("unchecked") // The endpoint's request is of the class Q.
  public <Q> void respond(Endpoint<Q, ?> endpoint, HttpHandler<Q, Answer> handler) {
    register.accept(
        endpoint,
        (request, body) -> {
          try {
            Q arguments = (Q) Query.read(endpoint.request, endpoint.variable, request, body);
            if (endpoint.openTo() != Endpoint.Open.EVERYBODY) {
              require(endpoint.need(), arguments);
            }
            return ScopedValue.where(HttpCaller.REQUEST, request)
                .call(() -> handler.answer(arguments, request));
          } catch (IOException | InterruptedException e) {
            throw e;
          } catch (Exception e) {
            throw refusal(e);
          }
        });
  }

  private <Q> void require(Need<Q> need, Q arguments) throws RequestRefused {
    require(need.refusal(Pass.current(), arguments));
    if (need.confirms()) {
      gate.confirm();
    }
  }

  /// Throws a 403 error if the result of a permission check is a refusal.
  public static void require(Refusal check) throws RequestRefused {
    if (!check.isEmpty()) {
      throw new RequestRefused(403, check.sentence());
    }
  }

  /// Waits for a long-running operation like [Routes#await], but gives up if the caller's access is
  /// revoked or expires. It then completes `wait` exceptionally, which must cancel the operation.
  public static <T> T awaitUnlessWithdrawn(CompletableFuture<T> wait, Scheduler clock)
      throws RequestRefused {
    Pass pass = Pass.current();
    Runnable end =
        () ->
            wait.completeExceptionally(
                new DcoreException(ErrorCode.PERMISSION_DENIED, AccessMachine.WITHDRAWN));
    try (Subscription _ = pass.onEnded(clock, end)) {
      T result = Routes.await(wait);
      // Check again, because the wall clock may have jumped past the expiry before the timer fired.
      if (!pass.isValid(clock)) {
        throw new RequestRefused(403, AccessMachine.WITHDRAWN);
      }
      return result;
    }
  }

  private static RequestRefused refusal(Exception failure) throws RequestRefused {
    return switch (failure) {
      case RequestRefused refused -> refused;
      case IllegalArgumentException invalid ->
          new RequestRefused(400, String.valueOf(invalid.getMessage()));
      case IllegalStateException stopped when !(stopped instanceof Coded) ->
          new Unfinished(stopped);
      case RuntimeException bug when !(bug instanceof IllegalStateException) -> throw bug;
      // Reuse the translation in Routes.await, which throws a RequestRefused for a failed future.
      default -> Routes.await(CompletableFuture.<RequestRefused>failedFuture(failure));
    };
  }

  /// Runs a step that precedes a handler's first write, such as opening a handle. If the node is
  /// stopped or lacks the feature, the response is 503, and the client may retry on another agent.
  public static <T, E extends Exception> T beforeWriting(Step<T, E> step)
      throws E, RequestRefused, InterruptedException {
    try {
      return step.run();
    } catch (IllegalStateException e) {
      ErrorCode code = e instanceof Coded coded ? coded.code() : ErrorCode.UNAVAILABLE;
      throw new RequestRefused(503, code, String.valueOf(e.getMessage()));
    }
  }

  /// An action that [#beforeWriting] runs.
  @FunctionalInterface
  public interface Step<T, E extends Exception> {
    T run() throws E, InterruptedException;
  }

  /// Checks the token again: it may have expired or been revoked since the request began.
  public Client authenticate(Request request) throws RequestRefused {
    return gate.authenticate(request);
  }

  /// Whether a request has no token and comes from another machine.
  public static boolean isAnonymous(Request request) {
    InetAddress client = request.client();
    return request.header("Authorization") == null
        && (client == null || !client.isLoopbackAddress());
  }

  /// Calls one of this agent's operations without HTTP, with the rights of `pass`.
  public <Q, A> A callLocally(Pass pass, Endpoint<Q, A> endpoint, Q arguments)
      throws RequestRefused, IOException, InterruptedException {
    require(endpoint.need().refusal(pass, arguments));
    try {
      return pass.call(() -> local.call(endpoint, arguments));
    } catch (IOException | InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw refusal(e);
    }
  }

  /// Returns this agent's metrics in the Prometheus format.
  public String metrics() {
    return routes.metrics().scrape(AgentMetrics.TEXT);
  }

  /// Describes the serving agent.
  public AgentFacts facts() {
    return routes.facts();
  }

  /// Truncates text from a client, so that it can be quoted in an error message.
  public static String cut(String text) {
    return text.length() <= QUOTED_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, QUOTED_CHARS_MAX / 2)) + "…";
  }

  /// Parses the `KEY=VALUE` pairs of a repeated parameter.
  public static Map<String, String> tags(String parameter, List<String> pairs) {
    Map<String, String> tags = new LinkedHashMap<>();
    for (String pair : pairs) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException(parameter + " must be KEY=VALUE, not \"" + pair + "\"");
      }
      tags.put(pair.substring(0, equals), pair.substring(equals + 1));
    }
    return tags;
  }
}
