package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// An eventually consistent list of participating programs and their tags. Two programs may see
/// different lists at the same moment, so do not use it for mutual exclusion; use the locks of a
/// [LinearizableStore]. Thread-safe.
@Api
public interface Registry {
  /// A participating program.
  ///
  /// @param name the program's unique name
  /// @param tags the tags that the program announced
  record Participant(String name, Map<String, String> tags) {}

  /// Joins the registry, or updates this program's tags. A program that dies disappears from the
  /// others' lists after some seconds.
  ///
  /// @param tags at most 512 bytes in all
  void announce(Map<String, String> tags) throws KvStoreFailed, InterruptedException;

  /// Undoes [#announce]. Does nothing if this program has not announced itself.
  ///
  /// @throws UnsupportedOperationException if the participants are the members of a cluster
  default void withdraw() throws KvStoreFailed, InterruptedException {
    throw new UnsupportedOperationException("a program leaves this registry only by stopping");
  }

  /// Returns the participants, sorted by name.
  List<Participant> participants() throws KvStoreFailed, InterruptedException;

  /// Picks one participant as an informal leader. All programs pick the same one while the list is
  /// stable. This is only a hint: when the list changes, there may temporarily be two leaders, or
  /// none.
  Optional<Participant> leaderHint() throws KvStoreFailed, InterruptedException;

  /// Calls the listener, on its own thread, with the current list and then with the latest list
  /// after each change.
  ///
  /// @return an action that cancels the subscription
  Runnable subscribe(Consumer<List<Participant>> listener);
}
