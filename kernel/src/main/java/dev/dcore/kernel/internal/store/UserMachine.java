package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Wraps a user's state machine to handle whatever it throws, including an `Error`. If it throws
/// during a query or while validating a proposed command, only that request fails. In all other
/// cases, the exception is wrapped in a [MachineFailed], which stops the node.
public final class UserMachine implements StateMachine {
  private final StateMachine machine;

  public UserMachine(StateMachine machine) {
    this.machine = machine;
  }

  @Override
  public String name() {
    return callOrStop("name()", machine::name);
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    try {
      return Objects.requireNonNull(machine.apply(command, state), "it returned null");
    } catch (UnknownCommand e) {
      throw e;
    } catch (Throwable e) {
      throw new MachineFailed("a command of " + command.length + " bytes", e);
    }
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    return callOrRefuse("a query", () -> machine.query(query, state));
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  @Override
  public Refusal codedRefusal(byte[] command, StateReader state) {
    try {
      Refusal refusal = machine.codedRefusal(command, state);
      Objects.requireNonNull(refusal.sentence(), "it returned null");
      if (refusal.isEmpty()) {
        // Call this here so that an exception from it only rejects the command.
        int _ = machine.versionOf(command);
      }
      return refusal;
    } catch (Throwable e) {
      return new Refusal(
          ErrorCode.INVALID_ARGUMENT,
          String.valueOf(new MachineFailed("a proposed command", e).getMessage()));
    }
  }

  @Override
  public long heldBytesMax() {
    return callOrStop(
        "heldBytesMax()",
        () -> {
          long max = machine.heldBytesMax();
          return require(max >= 0, max, "0 or more");
        });
  }

  @Override
  public int version() {
    return callOrStop(
        "version()",
        () -> {
          int version = machine.version();
          return require(version >= 1, version, "1 or more");
        });
  }

  @Override
  public int versionRequired() {
    return callOrStop("versionRequired()", machine::versionRequired);
  }

  @Override
  public int versionOf(byte[] command) {
    return machine.versionOf(command);
  }

  @Override
  public List<String> features() {
    return machine.features();
  }

  @Override
  public List<String> featuresInUse(StateReader state) {
    return callOrStop("featuresInUse()", () -> machine.featuresInUse(state));
  }

  @Override
  public Companion companion() {
    Companion companion = callOrStop("companion()", machine::companion);
    return companion.equals(Companion.NONE) ? companion : new UserCompanion(companion);
  }

  private static <T> T require(boolean legal, T value, String what) {
    if (!legal) {
      throw new IllegalArgumentException("it returned " + value + ", not " + what);
    }
    return value;
  }

  /// Runs user code that is not serving a request. A failure stops the node, because there is no
  /// client to report it to.
  ///
  /// @throws MachineFailed if the code throws anything
  private static <T> T callOrStop(String method, Supplier<T> code) {
    try {
      return Objects.requireNonNull(code.get(), "it returned null");
    } catch (Throwable e) {
      throw new MachineFailed(method, e);
    }
  }

  private static void callOrStop(String method, Runnable code) {
    boolean _ =
        callOrStop(
            method,
            () -> {
              code.run();
              return true;
            });
  }

  @FunctionalInterface
  private interface UserCode<T> {
    T call() throws UnknownQuery;
  }

  /// Runs user code on behalf of a request. A failure affects only that request.
  ///
  /// @throws UnknownQuery if the code throws anything
  private static <T> T callOrRefuse(String what, UserCode<T> code) throws UnknownQuery {
    try {
      return Objects.requireNonNull(code.call(), "it returned null");
    } catch (UnknownQuery e) {
      throw e;
    } catch (Throwable e) {
      throw new UnknownQuery(String.valueOf(new MachineFailed(what, e).getMessage()));
    }
  }

  /// Wraps the user's companion, the part of a state machine that is not replicated. An exception
  /// stops the node, unless it is thrown during a query or watch request.
  private record UserCompanion(Companion companion) implements Companion {
    @Override
    public void lead(long nowNanos, StateHistory state) {
      callOrStop("Companion.lead()", () -> companion.lead(nowNanos, state));
    }

    @Override
    public void follow() {
      callOrStop("Companion.follow()", () -> companion.follow());
    }

    @Override
    public void applied(long nowNanos, Applied applied) {
      callOrStop("Companion.applied()", () -> companion.applied(nowNanos, applied));
    }

    @Override
    public void restored(StateHistory state) {
      callOrStop("Companion.restored()", () -> companion.restored(state));
    }

    @Override
    public long deadlineNanos() {
      return callOrStop("Companion.deadlineNanos()", () -> companion.deadlineNanos());
    }

    @Override
    public List<byte[]> due(long nowNanos, int max) {
      return callOrStop("Companion.due()", () -> companion.due(nowNanos, max));
    }

    @Override
    public long awaitedNanos(StateHistory state) {
      return callOrStop("Companion.awaitedNanos()", () -> companion.awaitedNanos(state));
    }

    @Override
    public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
        throws UnknownQuery {
      return callOrRefuse(
          "a query to the leader", () -> companion.askedAsLeader(nowNanos, question, state));
    }

    @Override
    public String watch(long watch, byte[] question, StateHistory state) throws UnknownQuery {
      return callOrRefuse("a watch", () -> companion.watch(watch, question, state));
    }

    @Override
    public boolean amend(byte[] question, StateHistory state) throws UnknownQuery {
      return callOrRefuse("a watch", () -> companion.amend(question, state));
    }

    /// The metrics cover only the built-in tables, so that a scrape runs none of the user's code.
    @Override
    public List<Occupancy> occupancy() {
      return List.of();
    }

    @Override
    public void endWatch(long watch) {
      callOrStop("Companion.endWatch()", () -> companion.endWatch(watch));
    }

    @Override
    public List<Long> ready() {
      return callOrStop("Companion.ready()", () -> companion.ready());
    }

    @Override
    public boolean isReady(long watch) {
      return callOrStop("Companion.isReady()", () -> companion.isReady(watch));
    }

    @Override
    public List<Long> newlyReady() {
      return callOrStop("Companion.newlyReady()", () -> companion.newlyReady());
    }

    @Override
    public List<byte[]> take(long watch) {
      return callOrStop("Companion.take()", () -> companion.take(watch));
    }

    @Override
    public List<byte[]> take(long watch, long bytesMax) {
      return callOrStop("Companion.take()", () -> companion.take(watch, bytesMax));
    }

    @Override
    public long nextBytes(long watch) {
      return callOrStop("Companion.nextBytes()", () -> companion.nextBytes(watch));
    }
  }
}
