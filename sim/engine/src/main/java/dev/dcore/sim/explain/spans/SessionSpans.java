package dev.dcore.sim.explain.spans;

import dev.dcore.sim.explain.spans.Span.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns the events of one database session into spans, and knows its current state.
public final class SessionSpans {
  private static final Pattern BEGIN = Pattern.compile("(?i)(begin|start transaction)\\b");

  private final Spans spans;
  private final Lane lane;
  private final Supplier<Caller> client;

  /// The statements since the session was last ready.
  private final List<Span> batch = new ArrayList<>();

  private @Nullable Span transaction;
  private @Nullable Span lastStatement;
  private @Nullable Span lockWait;
  private @Nullable SessionSpans holder;
  private boolean closed;

  /// @param client returns who has last written to the session's connection
  public SessionSpans(Spans spans, Lane lane, Supplier<Caller> client) {
    this.spans = spans;
    this.lane = lane;
    this.client = client;
  }

  /// Starts a statement. The caller finishes it with its result.
  ///
  /// @param sql the text, with placeholders such as `$1`
  /// @param arguments as SQL literals, such as `70` and `'paid'`
  public Span onStatement(String sql, List<String> arguments) {
    onLockWaitEnded();
    Caller caller = client.get();
    if (transaction == null && BEGIN.matcher(sql).lookingAt()) {
      transaction = spans.start(Kind.TRANSACTION, lane, caller, "transaction");
    }
    Span statement =
        spans.start(
            Kind.STATEMENT, lane, transaction == null ? caller : caller.within(transaction), sql);
    statement.describe(sql, arguments);
    batch.add(statement);
    lastStatement = statement;
    return statement;
  }

  /// Called when the last statement begins to wait, or its blocker changes.
  ///
  /// @param lock such as `a lock on orders`
  /// @param blocker the session that it waits for, if that is known
  public void onLockWait(String lock, @Nullable SessionSpans blocker) {
    onLockWaitEnded();
    holder = blocker;
    lockWait = spans.start(Kind.LOCK_WAIT, lane, client.get().within(lastStatement), lock);
    if (blocker != null) {
      lockWait.linkTo(blocker.transaction != null ? blocker.transaction : blocker.lastStatement);
    }
  }

  public void onLockWaitEnded() {
    if (lockWait != null) {
      lockWait.finish();
    }
    lockWait = null;
    holder = null;
  }

  /// Called when the server has answered all statements.
  public void onReady(boolean inTransaction) {
    endBatch("skipped");
    if (!inTransaction) {
      String last = lastStatement == null ? null : lastStatement.result();
      boolean committed = "COMMIT".equals(last);
      endTransaction(committed ? "committed" : "rolled back", !committed);
    } else if (transaction == null) {
      transaction = spans.start(Kind.TRANSACTION, lane, client.get(), "transaction");
    }
  }

  /// Called when the session ends, also by a crash of the server.
  public void onClosed(String reason) {
    closed = true;
    endBatch(reason);
    endTransaction("rolled back, because " + reason, true);
  }

  private void endBatch(String result) {
    onLockWaitEnded();
    for (Span each : batch) {
      if (each.isOpen()) {
        each.finish(result, List.of(), true);
      }
    }
    batch.clear();
  }

  private void endTransaction(String result, boolean failed) {
    if (transaction != null) {
      transaction.finish(result, List.of(), failed);
    }
    transaction = null;
  }

  /// Whether details such as a query's rows can ever be shown.
  public boolean isTraced() {
    return spans.keeps();
  }

  public boolean isClosed() {
    return closed;
  }

  public Lane lane() {
    return lane;
  }

  public @Nullable Span transaction() {
    return transaction;
  }

  public @Nullable Span lastStatement() {
    return lastStatement;
  }

  public @Nullable Span lockWait() {
    return lockWait;
  }

  /// The session that this one is waiting for.
  public @Nullable SessionSpans holder() {
    return holder;
  }
}
