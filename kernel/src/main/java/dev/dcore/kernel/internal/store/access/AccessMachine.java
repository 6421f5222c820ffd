package dev.dcore.kernel.internal.store.access;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.WakingCompanion;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// The state machine that makes revoking access linearizable. It stores etcd's [Accounts], and the
/// latest version of each *subject*: a named set of rights.
///
/// An agent checks a client's call against its own copy of the rights, which may be stale. So the
/// agent attaches a [#guard] that lists the versions it used, and the store refuses the call if a
/// later version exists. A revocation is acknowledged only after it has advanced the version. This
/// needs no clock and no reply from any agent, so it works even if an agent is partitioned or
/// paused.
///
/// A subject may also have a *floor*: the lowest version that the store accepts after it has been
/// restored from a backup.
///
/// ```text
/// key         value
/// v SUBJECT   the latest version, 8 bytes
/// v ^SUBJECT  the floor, times 256; see [#raiseFloor]
/// a           the Accounts
/// f, f BLOCK  what remains of deleted subjects; see [FoldedSubjects]
/// ```
///
/// Only the agent's own code may send requests to this state machine. Clients must never reach it.
public final class AccessMachine implements StateMachine {
  public static final String NAME = NamedMachines.ACCESS;

  /// The subject whose version counts the changes of the [Accounts].
  public static final String ACCOUNTS = "etcd";

  /// Maximum encoded size of the accounts, enough for a few thousand users and permissions. Every
  /// change rewrites all accounts in one command.
  public static final int ACCOUNTS_BYTES_MAX = 512 << 10;

  public static final String WITHDRAWN = "the caller's rights were changed or withdrawn";

  static final String FLOOR_PREFIX = "^";

  /// Floors are stored shifted left by this many bits. A floor is raised with an `Advance` command,
  /// which always adds at least 1 to the stored number. If several replicas raise a floor to the
  /// same value, the extra increments end up in the low bits, so the floor itself stays the same.
  static final int FLOOR_SHIFT = 8;

  private static final byte VERSION = 'v';
  private static final byte[] ACCOUNTS_KEY = {'a'};
  private static final byte[] NOTHING = {};

  /// An assumption made by a permission check: that this version of the subject is still current.
  public record Premise(String subject, long version) {}

  /// The stored [Accounts] and their version, which is the version of the subject [#ACCOUNTS].
  /// Unlike etcd's auth revision, this version increases with every change.
  public record Stored(long version, Accounts accounts) {
    private static final RecordCodec<Stored> CODEC =
        RecordCodec.plain("stored", Stored.class, Accounts.CODEC);

    /// Reads the answer to [#readAccounts].
    public static Stored decode(byte[] answer) throws MalformedFrame {
      return CODEC.decode(answer);
    }
  }

  private sealed interface Command {}

  private record Advance(String subject, long atLeast) implements Command {}

  private record Replace(long expected, Accounts accounts) implements Command {}

  private record Subject(String name) {}

  private record Fold(long upTo, List<Subject> kept, byte[] after) implements Command {}

  private sealed interface Query {}

  private record Outdated(List<Premise> premises) implements Query {}

  private record ReadAccounts() implements Query {}

  private static final MessageTable.Typed<Command> COMMANDS =
      new MessageTable.Builder<Command>()
          .plain(1, "advance", Advance.class)
          .plain(2, "replace", Replace.class, Accounts.CODEC)
          .plain(3, "fold", Fold.class)
          .typed();

  private static final MessageTable.Typed<Query> QUERIES =
      new MessageTable.Builder<Query>()
          .plain(1, "outdated", Outdated.class)
          .plain(2, "read accounts", ReadAccounts.class)
          .typed();

  /// Returns the command that raises a subject's version to `atLeast` or to the current version
  /// plus 1, whichever is higher. The command's answer is the new version in 8 bytes.
  public static byte[] advance(String subject, long atLeast) {
    return COMMANDS.encode(new Advance(subject, atLeast));
  }

  /// Returns the command that raises a subject's floor to `version`, so that the store refuses all
  /// lower versions. `version` itself stays valid even if several members send the same command.
  ///
  /// Send the command only if [#floorBelow] shows that the floor is too low. Each redundant command
  /// still adds 1 to the stored number, so 256 of them would raise the floor above `version`.
  public static byte[] raiseFloor(String subject, long version) {
    return advance(FLOOR_PREFIX + subject, encodeFloor(version));
  }

  /// Returns a premise that holds only while the subject's floor is below `version`.
  public static Premise floorBelow(String subject, long version) {
    return new Premise(FLOOR_PREFIX + subject, encodeFloor(version) - 1);
  }

  private static long encodeFloor(long version) {
    return Math.min(version, Long.MAX_VALUE >> FLOOR_SHIFT) << FLOOR_SHIFT;
  }

  /// Returns the command that replaces the accounts if they still have the expected
  /// [version][Stored#version]. The command's answer is the new version in 8 bytes, or is empty if
  /// the version did not match.
  public static byte[] replace(long expected, Accounts accounts) {
    return COMMANDS.encode(new Replace(expected, accounts));
  }

  /// Returns the command that frees the space of one page of former holders. Every premise that the
  /// store refused before stays refused. The answer is the next `after`, or empty at the end.
  ///
  /// @param upTo subjects with a higher version are kept
  /// @param kept the subjects that are still in use
  /// @param after empty for the first page
  public static byte[] fold(long upTo, Collection<String> kept, byte[] after) {
    return COMMANDS.encode(new Fold(upTo, kept.stream().map(Subject::new).toList(), after));
  }

  /// Returns the query that reads the accounts. Its answer is an encoded [Stored].
  public static byte[] readAccounts() {
    return QUERIES.encode(new ReadAccounts());
  }

  /// Returns the guard for a [dev.dcore.kernel.internal.store.client.ClientCall.Guarded] call. A
  /// guard is a query that makes the store refuse the call if any of the premises is outdated.
  public static byte[] guard(List<Premise> premises) {
    return NamedMachines.request(NAME, QUERIES.encode(new Outdated(premises)));
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    return switch (COMMANDS.decodeOrThrow(
        command, "an access control command", UnknownCommand::new)) {
      case Advance(String subject, long atLeast) -> advance(state, subject, atLeast);
      case Fold(long upTo, List<Subject> kept, byte[] after) ->
          FoldedSubjects.fold(
              state, upTo, new TreeSet<>(kept.stream().map(Subject::name).toList()), after);
      case Replace(long expected, Accounts accounts) -> {
        if (expected != version(state, ACCOUNTS)) {
          yield NOTHING;
        }
        var _ = state.overwrite(ACCOUNTS_KEY, Accounts.CODEC.encode(accounts));
        // Use the log position as the version: positions are never reused, even after a restore.
        yield advance(state, ACCOUNTS, state.position());
      }
    };
  }

  private static byte[] advance(StateWriter state, String subject, long atLeast) {
    byte[] next = Bytes.ofLong(Math.max(atLeast, version(state, subject) + 1));
    var _ = state.overwrite(key(subject), next);
    return next;
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    return switch (QUERIES.decodeOrThrow(query, "an access control query", UnknownQuery::new)) {
      case Outdated(List<Premise> premises) -> {
        for (Premise each : premises) {
          long floor = version(state, FLOOR_PREFIX + each.subject()) >> FLOOR_SHIFT;
          if (each.version() < Math.max(floor, version(state, each.subject()))) {
            yield Bytes.utf8(WITHDRAWN);
          }
        }
        yield NOTHING;
      }
      case ReadAccounts _ -> {
        byte[] stored = state.get(ACCOUNTS_KEY);
        Accounts accounts =
            stored == null ? Accounts.NONE : Accounts.CODEC.decodeOwn(stored, "the accounts");
        yield Stored.CODEC.encode(new Stored(version(state, ACCOUNTS), accounts));
      }
    };
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  /// Validates a command. Free space is not checked, so rights can be revoked in a full store.
  @Override
  public Refusal codedRefusal(byte[] command, StateReader state) {
    if (command.length > ACCOUNTS_BYTES_MAX) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED,
          "users and roles can have at most " + ACCOUNTS_BYTES_MAX + " bytes: delete some");
    }
    try {
      Command _ = COMMANDS.decode(command);
      return Refusal.NONE;
    } catch (MalformedFrame e) {
      return new Refusal(
          ErrorCode.UNSUPPORTED, "an access control command cannot be read: " + e.reason());
    }
  }

  /// Returns a helper that runs alongside this state machine, and wakes all its watchers when the
  /// accounts change.
  @Override
  public Companion companion() {
    return new WakingCompanion() {
      @Override
      protected byte[] watched(String name) {
        return ACCOUNTS_KEY;
      }

      @Override
      protected long dueNanos(Entry written) {
        return 0; // A written key is available to waiting callers at once.
      }
    };
  }

  private static long version(StateReader state, String subject) {
    byte[] version = state.get(key(subject));
    return version == null ? FoldedSubjects.version(state, subject) : Bytes.getLong(version, 0);
  }

  static byte[] key(String subject) {
    return Bytes.prefixed(VERSION, Bytes.utf8(subject));
  }
}
