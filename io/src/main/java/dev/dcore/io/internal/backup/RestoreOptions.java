package dev.dcore.io.internal.backup;

import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.replica.NewEra;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// The operator's options for restoring a backup.
///
/// @param state the name of the storage engine, or empty to keep each data directory's current
///   engine
/// @param positionMin the lowest log position (revision) at which the restored store may begin; 0
///   for no minimum
/// @param members the names of all initial voters, including those on other machines; empty if the
///   voters are identified by id instead
/// @param shortRevisions whether to keep revisions below 10^14. This matters only for a backup of
///   format 1, whose restore otherwise raises revisions to 16 digits
/// @param notes a callback that receives a warning whenever the restored access rights or
///   replicated data differ from the backup
public record RestoreOptions(
    String state,
    long positionMin,
    List<String> members,
    boolean shortRevisions,
    Consumer<String> notes) {
  /// Validates the options.
  ///
  /// @throws IllegalArgumentException if an option is invalid; the message is meant for the
  ///   operator
  public RestoreOptions {
    // NewEra's constructor validates positionMin. The object itself is not needed.
    NewEra _ = new NewEra(0, positionMin);
    members = List.copyOf(members);
    if (members.size() > Configuration.VOTERS_MAX) {
      throw new IllegalArgumentException(
          "a store can have at most " + Configuration.VOTERS_MAX + " voters: name fewer members");
    }
    for (String name : members) {
      String _ = MemberName.require("a member's name", name);
      if (members.indexOf(name) != members.lastIndexOf(name)) {
        throw new IllegalArgumentException("the member " + name + " is named twice");
      }
    }
  }

  /// Creates options that log each note as a warning.
  public RestoreOptions(
      String state, long positionMin, List<String> members, boolean shortRevisions) {
    this(
        state,
        positionMin,
        members,
        shortRevisions,
        note -> LoggerFactory.getLogger(RestoreOptions.class).warn("Restore: {}", note));
  }

  public static RestoreOptions of(String state, long positionMin) {
    return new RestoreOptions(state, positionMin, List.of(), false);
  }
}
