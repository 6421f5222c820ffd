package dev.dcore.node.admin;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestHandler;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Fakes;
import dev.dcore.node.internal.base.HttpCaller;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.base.Unfinished;
import dev.dcore.node.internal.base.json.JsonLine;
import dev.dcore.node.internal.base.metrics.AgentMetrics;
import java.io.IOException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/// The routes of an admin API, which serves JSON over HTTP (see `docs/reference/http-api.md`). Each
/// request carries `Authorization: Bearer TOKEN`, and each token has a [Role]. An error response is
/// `{error, code}`: one sentence and an [ErrorCode].
///
/// To add your own routes, pass a [Subject] to [dev.dcore.node.agent.Agent#start]:
///
/// ```java
/// GreetingRoutes(Node node, Routes routes) {
///   routes.get("/v1/greetings", List.of("member"), request -> Routes.json(greet(request.text("member"))));
/// }
/// ```
///
/// A path that ends with a slash matches any name after the slash.
///
/// Unknown parameters are rejected, because otherwise a misspelt `ttl` would create a key that
/// never expires. A later route replaces an earlier one with the same method and path.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public abstract class Routes implements RequestHandler, AutoCloseable {
  /// Constructor for the implementation and for test fakes.
  protected Routes() {}

  /// Registers a set of related routes.
  @FunctionalInterface
  public interface Subject {
    /// Adds the routes. The agent calls this once, before it serves requests.
    void register(Node node, Routes routes);
  }

  /// Handles the requests to one route. Each request runs on its own virtual thread, so the handler
  /// may block.
  @FunctionalInterface
  public interface Handler {
    /// Answers one request.
    ///
    /// @throws RequestRefused to answer with an error status
    Answer answer(Request request) throws RequestRefused, IOException, InterruptedException;
  }

  /// Like [Handler], but also receives the request body.
  @FunctionalInterface
  public interface BodyHandler {
    /// Answers one request, whose body has been read completely.
    ///
    /// @throws RequestRefused to answer with an error status
    Answer answer(Request request, byte[] body)
        throws RequestRefused, IOException, InterruptedException;
  }

  /// A registered route.
  public abstract static class Route {
    /// Constructor for the implementation and for test fakes.
    protected Route() {}

    /// Sets the minimum role for this route. The default is [Role#READ] for `GET`, and
    /// [Role#OPERATE] for all other methods.
    ///
    /// @hidden
    @Internal
    public abstract void needs(Role minimumRole);
  }

  /// Adds a `GET` route.
  ///
  /// @param parameters the query parameters that it accepts; a request with any other is refused
  public abstract Route get(String path, List<String> parameters, Handler handler);

  /// Adds a `POST` route that ignores the body.
  ///
  /// @param parameters the query parameters that it accepts; a request with any other is refused
  public abstract Route post(String path, List<String> parameters, Handler handler);

  /// Adds a `POST` route that receives the body.
  ///
  /// @param bodyBytesMax the maximum size of the body. Larger requests are refused
  public abstract Route post(
      String path, List<String> parameters, int bodyBytesMax, BodyHandler handler);

  /// Adds a `PUT` route that receives the body.
  ///
  /// @param bodyBytesMax the maximum size of the body. Larger requests are refused
  public abstract Route put(
      String path, List<String> parameters, int bodyBytesMax, BodyHandler handler);

  /// Adds a `DELETE` route.
  ///
  /// @param parameters the query parameters that it accepts; a request with any other is refused
  public abstract Route delete(String path, List<String> parameters, Handler handler);

  @Override
  public abstract Answer answer(Request request)
      throws RequestRefused, IOException, InterruptedException;

  @Override
  public String challenge() {
    return "Bearer realm=\"dcore\"";
  }

  @Override
  public abstract boolean isProbe(String path);

  /// Flushes the audit log.
  @Override
  public abstract void close();

  @Override
  public Answer refusal(int status, String message) {
    return refusal(status, RequestRefused.codeOf(status), message);
  }

  @Override
  public Answer refusal(int status, ErrorCode code, String message) {
    return json(status, new JsonObject().with("error", message).with("code", code.name()));
  }

  /// Returns the details of the agent that serves these routes, such as its addresses and process
  /// id.
  public abstract AgentFacts facts();

  /// Returns the agent's metrics.
  ///
  /// @hidden
  @Internal
  public AgentMetrics metrics() {
    throw Fakes.notOverridden(this);
  }

  /// Returns a 200 response with a JSON body.
  ///
  /// @param json an object, or a list of objects
  public static Answer json(Object json) {
    return json(200, json);
  }

  /// Like [#json(Object)], with an explicit HTTP status.
  public static Answer json(int status, Object json) {
    return Answer.of(status, "application/json", JsonLine.of(json));
  }

  /// Opens the watch behind a streaming response.
  @FunctionalInterface
  public interface Opening<W> {
    /// Opens the watch before the response begins.
    ///
    /// @throws RequestRefused to answer with an error status instead of a stream
    W open() throws RequestRefused;
  }

  /// Returns a response that streams a watch's events, one JSON object per line. A client that
  /// stops reading blocks only its own thread. If it misses events as a result, it gets a resync
  /// event instead (see [Watch]).
  ///
  /// @param preamble a function that returns the objects to send before the first event
  public abstract <T, W extends Watch<T>> Answer stream(
      Opening<W> opening, Function<W, List<JsonObject>> preamble, Function<T, JsonObject> json)
      throws RequestRefused;

  /// Waits for a future from the node, and returns its result.
  ///
  /// @throws RequestRefused with the reason, if the future fails
  /// @hidden
  @Internal
  public static <T> T await(CompletableFuture<T> future) throws RequestRefused {
    HttpCaller.attach(future);
    try {
      return future.join();
    } catch (CompletionException e) {
      Throwable cause = e.getCause();
      throw switch (cause) {
        case NodeFailed _ -> new RequestRefused(503, "the node is stopping");
        case DcoreException failed -> RequestRefused.of(failed);
        case TooManyRequests overloaded ->
            new RequestRefused(503, overloaded.code(), String.valueOf(overloaded.getMessage()));
        case NoSuchElementException notFound ->
            new RequestRefused(404, String.valueOf(notFound.getMessage()));
        case Failures.StoppedInFlight _, CancellationException _ ->
            new Unfinished(Failures.causeOf(e));
        // The node is stopped, and did not accept the call.
        case IllegalStateException stopped ->
            new RequestRefused(503, String.valueOf(stopped.getMessage()));
        case null, default -> new Unfinished(Failures.causeOf(e));
      };
    }
  }
}
