package dev.dcore.sim.explain.spans;

import dev.dcore.kernel.internal.base.ShownText;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One thing that a program did or suffered, as in distributed tracing. Spans form trees: a
/// client's request contains the server's handler, which contains transactions, which contain
/// statements.
///
/// All its texts are single lines without control characters, but may contain markup.
public final class Span implements Comparable<Span> {
  public enum Kind {
    /// A call that the test has recorded for a check.
    CALL,
    /// A request at its client, until the reply is read.
    REQUEST,
    /// A request at its server, until the reply is written.
    HANDLER,
    TRANSACTION,
    STATEMENT,
    LOCK_WAIT,
    /// A call on dcore that writes no data. This includes acquiring and releasing a lock.
    READ,
    /// A call on dcore that writes.
    WRITE,
    /// A worker's attempt at a job of dcore's queues.
    ATTEMPT,
    /// The time for which a thread believes that it holds one of dcore's exclusive locks.
    GRANT,
    /// A write, sync or rename of a file.
    FILE,
    /// The user's lines that a thread passed without interruption.
    STEPS,
    OUTPUT,
    /// The user's code has got a network error, such as a timeout.
    ERROR,
    /// An exception has ended a task, a thread or a process.
    DEATH,
    /// A process has stopped, or started again.
    PROCESS,
    PREEMPTION,
    FAULT
  }

  /// A point in a run.
  ///
  /// @param order unique in the run, so it also orders what happens in the same nanosecond
  public record Time(long order, long nanos) {
    public boolean isBefore(Time other) {
      return order < other.order;
    }
  }

  private final Spans run;
  private final int id;
  private final Kind kind;
  private final Lane lane;
  private final Caller caller;
  private final Span root;
  private final Time start;
  private String text;
  private List<String> arguments = List.of();
  private List<String> returned = List.of();
  private @Nullable Time end;
  private @Nullable String result;
  private @Nullable String endLine;
  private @Nullable Span link;
  private @Nullable String key;
  private boolean failed;
  private boolean discarded;

  Span(Spans run, int id, Kind kind, Lane lane, Caller caller, String text) {
    this.run = run;
    this.id = id;
    this.kind = kind;
    this.lane = lane;
    this.caller = caller;
    Span parent = caller.context();
    this.root = parent == null ? this : parent.root;
    this.text = ShownText.inline(text);
    this.start = run.tick();
  }

  /// Unique in the run, and ascending with the start.
  public int id() {
    return id;
  }

  public Kind kind() {
    return kind;
  }

  /// Where it happens. For a statement, this is the session and not the caller's thread.
  public Lane lane() {
    return lane;
  }

  public Caller caller() {
    return caller;
  }

  public @Nullable Span parent() {
    return caller.context();
  }

  /// The outermost span that contains this one, or else this one.
  public Span root() {
    return root;
  }

  /// The user's line that started the span, or else the one that ended it.
  public @Nullable String line() {
    return caller.line() != null ? caller.line() : endLine;
  }

  /// The user's line that ended the span, such as the one that wrote a reply.
  public @Nullable String endLine() {
    return endLine;
  }

  /// Such as `POST /orders`, or SQL with its placeholders.
  public String text() {
    return text;
  }

  /// The values that went in, such as a statement's parameters.
  public List<String> arguments() {
    return arguments;
  }

  /// The values that came out, such as a query's first rows.
  public List<String> returned() {
    return returned;
  }

  public List<String> values() {
    return Stream.concat(arguments.stream(), returned.stream()).distinct().toList();
  }

  /// The key of dcore's store that a call reads or writes, or the job of an attempt.
  public @Nullable String key() {
    return key;
  }

  public Time start() {
    return start;
  }

  /// For an open span, this is the end of the run.
  public Time end() {
    return end != null ? end : run.end();
  }

  public boolean isOpen() {
    return end == null;
  }

  /// Such as `204` or `UPDATE 1`.
  public @Nullable String result() {
    return result;
  }

  public boolean hasFailed() {
    return failed;
  }

  /// Whether it is certain to have left the user's data alone: a write on dcore that had no effect,
  /// or the loss of unsynced data in one of dcore's own files.
  public boolean isDiscarded() {
    return discarded;
  }

  /// For a lock wait or a grant, the earlier holder. For a fault, the request or statement that it
  /// has hit. For a write, the fault that has undone it. For a request, the fault that has
  /// interrupted its sending, or the earlier request whose reply was read in its place.
  public @Nullable Span link() {
    return link;
  }

  // ------------------------------------------------------------------------------ during the run

  public void describe(String newText, List<String> newArguments) {
    text = ShownText.inline(newText);
    arguments = newArguments.stream().map(ShownText::inline).toList();
  }

  public void concern(String storeKey) {
    key = ShownText.of(storeKey);
  }

  public void discard() {
    discarded = true;
  }

  public void linkTo(@Nullable Span other) {
    link = other;
  }

  /// Ends the span, unless it has ended.
  public void finish() {
    end = end == null ? run.tick() : end;
  }

  /// Like [#finish()], as a failure.
  public void fail() {
    failed = true;
    finish();
  }

  /// Like [#finish()], at this line of the user's.
  public void finishAt(@Nullable String line) {
    endLine = endLine == null ? line : endLine;
    finish();
  }

  /// Like [#finish()], and sets the result.
  public void finish(String newResult, List<String> values, boolean hasFailed) {
    result = ShownText.inline(newResult);
    returned = values.stream().map(ShownText::inline).toList();
    failed = hasFailed;
    finish();
  }

  /// Ends a span whose duration is known in advance. Its end keeps the order of its start.
  public void finishAfter(long nanos) {
    end = new Time(start.order, start.nanos + nanos);
  }

  @Override
  public int compareTo(Span other) {
    return Integer.compare(id, other.id);
  }
}
