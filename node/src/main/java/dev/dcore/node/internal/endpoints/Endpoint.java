package dev.dcore.node.internal.endpoints;

import dev.dcore.io.http.Answer;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.base.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One operation of the admin API. The [Server], the [Caller] and the API reference all use this
/// one declaration.
///
/// ```java
/// static final Endpoint<Put, Stored> PUT =
///     Endpoint.put("/v1/kv", "Stores a value.")
///         .takes(Put.class)
///         .returns(Stored.class)
///         .needs(Role.OPERATE);
/// ```
///
/// A path may end with a variable such as `{name}`, which maps to the request component of that
/// name. The builder methods modify the endpoint in place, so call them only in the initializer of
/// a constant.
///
/// @param <Q> the request: a record whose components are the parameters (see [Param])
/// @param <A> the response: a record that [Json] maps, a list of such records, [Events] or [Media]
public final class Endpoint<Q, A> {
  /// The format of the response body.
  enum Form {
    OBJECT,
    LIST,
    STREAM,
    MEDIA
  }

  /// Who may call without a token.
  public enum Open {
    NOBODY,
    THIS_MACHINE,
    /// Anyone gets the status code. The details need a token, except on the agent's machine.
    STATUS,
    EVERYBODY
  }

  private final String method;
  private final String path;
  private final String prefix;
  final @Nullable String variable;
  final String summary;
  final Map<Integer, String> refusals = new TreeMap<>();
  final Map<Integer, String> otherAnswers = new TreeMap<>();

  Class<?> request = None.class;
  Class<?> answer = None.class;
  Form form = Form.OBJECT;
  String mediaType = "application/json";
  int status = 200;

  private @Nullable Need<Q> need;
  private Open open = Open.NOBODY;
  private boolean idempotent;
  private boolean audited;
  private boolean whileLeaving;
  private Predicate<String> renews = _ -> false;
  private boolean bodyStreamed;

  private Endpoint(String method, String path, String summary) {
    int brace = path.indexOf('{');
    this.method = method;
    this.path = path;
    this.prefix = brace < 0 ? path : path.substring(0, brace);
    this.variable = brace < 0 ? null : path.substring(brace + 1, path.length() - 1);
    this.summary = summary;
    this.idempotent = method.equals("GET");
    this.audited = !idempotent;
  }

  public static Endpoint<None, None> get(String path, String summary) {
    return new Endpoint<>("GET", path, summary);
  }

  public static Endpoint<None, None> post(String path, String summary) {
    return new Endpoint<>("POST", path, summary);
  }

  public static Endpoint<None, None> put(String path, String summary) {
    return new Endpoint<>("PUT", path, summary);
  }

  public static Endpoint<None, None> delete(String path, String summary) {
    return new Endpoint<>("DELETE", path, summary);
  }

  public <R extends Record> Endpoint<R, A> takes(Class<R> type) {
    request = type;
    return retyped();
  }

  public <R extends Record> Endpoint<Q, R> returns(Class<R> type) {
    answer = type;
    return retyped();
  }

  /// Declares that the response is a JSON array.
  public <R extends Record> Endpoint<Q, List<R>> returnsList(Class<R> type) {
    answer = type;
    form = Form.LIST;
    return retyped();
  }

  /// The response is one JSON object per line, until the client closes the connection.
  public <R extends Record> Endpoint<Q, Events<R>> streams(Class<R> type) {
    answer = type;
    form = Form.STREAM;
    mediaType = "application/x-ndjson";
    return retyped();
  }

  /// Declares that the response is raw content of the given media type.
  public Endpoint<Q, Media> returnsMedia(String type) {
    form = Form.MEDIA;
    mediaType = type;
    return retyped();
  }

  @SuppressWarnings("unchecked") // Q and A merely mirror the fields `request` and `answer`.
  private <R, B> Endpoint<R, B> retyped() {
    return (Endpoint<R, B>) this;
  }

  /// Requires at least this role. Use it for operations on the whole agent or cluster, where a
  /// grant for specific keys or names is not enough.
  public Endpoint<Q, A> needs(Role minimumRole) {
    return needs(Need.only(minimumRole));
  }

  /// Sets the permission that a caller needs. Call it after [#takes].
  public Endpoint<Q, A> needs(Need<Q> right) {
    need = right;
    return this;
  }

  /// Lets clients retry the operation when its outcome is unknown. Every `GET` is idempotent.
  public Endpoint<Q, A> idempotent() {
    idempotent = true;
    return this;
  }

  /// Sets whether the audit log records every call, or only denied calls. By default it records
  /// every call unless the method is `GET`.
  public Endpoint<Q, A> audited(boolean always) {
    audited = always;
    return this;
  }

  /// Declares that the response has status 202: the work has begun, and the agent does not wait for
  /// its outcome.
  public Endpoint<Q, A> accepted() {
    status = 202;
    return this;
  }

  /// Declares that the operation renews a lease, so that it never waits behind other requests.
  public Endpoint<Q, A> renews() {
    return renewsIf(_ -> true);
  }

  /// As [#renews], for the requests whose path and query pass a test.
  public Endpoint<Q, A> renewsIf(Predicate<String> target) {
    renews = target;
    return this;
  }

  /// Keeps serving the operation while the node stops.
  public Endpoint<Q, A> whileLeaving() {
    whileLeaving = true;
    return this;
  }

  /// Declares that the handler reads the request body as it arrives, using
  /// [dev.dcore.io.http.Request#bodyParts].
  public Endpoint<Q, A> streamsBody() {
    bodyStreamed = true;
    return this;
  }

  /// Lets anyone call the operation without a token.
  public Endpoint<Q, A> open() {
    open = Open.EVERYBODY;
    return needs(Need.anyToken());
  }

  /// Lets clients on the agent's machine call the operation without a token.
  public Endpoint<Q, A> openLocally() {
    open = Open.THIS_MACHINE;
    return this;
  }

  /// Declares a health probe; see [Open#STATUS]. The handler must withhold the details if
  /// [Server#isAnonymous] is true.
  public Endpoint<Q, A> probe() {
    open = Open.STATUS;
    return needs(Need.anyToken());
  }

  /// Documents an additional status code that is returned with the normal response body.
  public Endpoint<Q, A> answersAlso(int otherStatus, String description) {
    otherAnswers.put(otherStatus, description);
    return this;
  }

  /// Documents what an error status means for this operation.
  public Endpoint<Q, A> refuses(int errorStatus, String description) {
    refusals.put(errorStatus, description);
    return this;
  }

  public String method() {
    return method;
  }

  /// The path as declared, including its variable.
  public String path() {
    return path;
  }

  /// The path without its variable.
  public String prefix() {
    return prefix;
  }

  /// Returns whether the endpoint declares the permission that it requires. A test checks that all
  /// endpoints do.
  public boolean declaresPermission() {
    return need != null;
  }

  /// Returns the required permission. If none was declared, only administrators may call the
  /// operation.
  public Need<Q> need() {
    return need == null ? Need.only(Role.ADMINISTER) : need;
  }

  public Open openTo() {
    return open;
  }

  public boolean isIdempotent() {
    return idempotent;
  }

  public boolean isAudited() {
    return audited;
  }

  public boolean isBodyStreamed() {
    return bodyStreamed;
  }

  public boolean isUpkeep(String target) {
    return open == Open.STATUS || renews.test(target);
  }

  public boolean isServedWhileLeaving() {
    return whileLeaving;
  }

  /// The names of the query's parameters.
  public List<String> parameters() {
    List<String> names = new ArrayList<>();
    for (Parameter parameter : Query.parameters(request)) {
      if (parameter.bodyBytesMax == 0 && !parameter.name.equals(variable)) {
        names.add(parameter.name);
      }
    }
    return names;
  }

  /// The body's size limit, or 0 if the operation takes no body.
  public int bodyBytesMax() {
    int max = 0;
    for (Parameter parameter : Query.parameters(request)) {
      max = Math.max(max, parameter.bodyBytesMax);
    }
    return max;
  }

  /// The path and query that a client sends.
  public String target(Q requestRecord) {
    return Query.target(prefix, variable, requestRecord);
  }

  /// The body that a client sends.
  public byte[] body(Q requestRecord) {
    return Query.body(requestRecord);
  }

  /// Parses a response body that is a JSON object or array.
  public A parse(String text) throws IOException {
    return read(form == Form.LIST ? JsonObject.parseList(text) : JsonObject.parse(text));
  }

  /// Reads one line of a stream.
  @SuppressWarnings("unchecked") // See `streams`.
  public static <E> E parseEvent(Endpoint<?, Events<E>> endpoint, String line) throws IOException {
    return (E) Json.read(endpoint.answer, JsonObject.parse(line));
  }

  @SuppressWarnings("unchecked") // See `returns` and `returnsList`.
  A read(Object json) throws IOException {
    if (!(json instanceof List<?> items)) {
      return (A) Json.read(answer, json);
    }
    List<Object> list = new ArrayList<>(items.size());
    for (Object each : items) {
      list.add(Json.read(answer, each));
    }
    return (A) list;
  }

  /// Returns the HTTP response for an object or an array.
  public Answer answer(A value) {
    return answer(status, value);
  }

  public Answer answer(int otherStatus, A value) {
    return Routes.json(otherStatus, Objects.requireNonNull(Json.tree(value)));
  }

  @Override
  public String toString() {
    return method + " " + path;
  }
}
