package dev.dcore.kernel.internal.store.limiter;

import dev.dcore.kernel.transport.MessageTable;

/// The commands, the query and the answer of the [LimiterMachine]. Field numbers follow the order
/// of a record's components, so new components go at the end.
public final class LimiterMessages {
  public sealed interface Command {
    /// Returns the limiter's name.
    String name();
  }

  /// Takes up to `permits` for callers that are waiting, and then up to `spare` in advance.
  ///
  /// @param declared the caller's rate, which applies unless the limiter has another
  public record Take(String name, Rate declared, int permits, int spare) implements Command {}

  /// Takes one permit as a step of a transaction. The result is [#paid], or empty.
  public record Charge(String name, Rate declared) implements Command {}

  /// Stores a rate that overrides all declared ones.
  public record SetRate(String name, Rate rate) implements Command {}

  /// Undoes [SetRate].
  public record Reset(String name) implements Command {}

  /// Removes limiters whose buckets are full. The leader proposes it.
  record Sweep() implements Command {
    @Override
    public String name() {
      return "";
    }
  }

  /// Asks the leader what a [Take] would find.
  public record Peek(String name, Rate declared) {}

  /// A limiter after a command.
  ///
  /// @param rate the rate in force, or [Rate#NONE] if none was set or declared
  /// @param isSet whether the rate is from [SetRate]
  /// @param available the permits that are left
  /// @param waitNanos the time until a permit is available
  /// @param granted the permits taken for waiting callers
  /// @param spare the permits taken in advance, which are valid for [Rate#holdNanos]
  public record Status(
      Rate rate, boolean isSet, int available, long waitNanos, int granted, int spare) {
    static final Status UNKNOWN = new Status(Rate.NONE, false, 0, 0, 0, 0);
  }

  public static final MessageTable.Typed<Command> COMMANDS =
      new MessageTable.Builder<Command>()
          .plain(1, "take", Take.class)
          .plain(2, "charge", Charge.class)
          .plain(3, "set rate", SetRate.class)
          .plain(4, "reset", Reset.class)
          .plain(5, "sweep", Sweep.class)
          .typed();

  public static final MessageTable.Typed<Peek> QUESTIONS =
      new MessageTable.Builder<Peek>().plain(1, "peek", Peek.class).typed();

  public static final MessageTable.Typed<Status> ANSWERS =
      new MessageTable.Builder<Status>().plain(1, "status", Status.class).typed();

  private LimiterMessages() {}

  /// Returns the result of a [Charge] that got its permit.
  public static byte[] paid() {
    return new byte[] {1};
  }
}
