package dev.dcore.kernel.internal.protocols.aggregation;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What this node knows about one branch (subtree) of the trie in which [Aggregation] arranges
/// member ids. This node asks one member of the branch, the *contact*, for the branch's aggregated
/// values. This class tracks the branch's live members, the current contact and the last answer.
///
/// Contacts are chosen by rendezvous hashing, which spreads the requests evenly over the members.
/// It also keeps connections stable: when a member joins or dies, only the nodes that prefer that
/// member change their contact.
final class Branch {
  /// The branch's live members, in order of preference as the contact. Never empty.
  private final NavigableSet<NodeId> members;

  private NodeId contact;
  private boolean requestInFlight;
  private boolean tried;
  private boolean failing;
  private Table table = Table.EMPTY;

  private NodeId answeredBy = NodeId.NONE;
  private long answeredNanos;

  Branch(NodeId self, NodeId first) {
    members =
        new TreeSet<>(
            Comparator.<NodeId>comparingLong(id -> Mix.combine(self.hashCode(), id.hashCode()))
                .thenComparing(Comparator.naturalOrder()));
    members.add(first);
    contact = first;
  }

  void add(NodeId member) {
    if (members.add(member) && members.first().equals(member)) {
      contact = member;
    }
  }

  /// Removes a member, and returns this branch, or null if no member is left.
  @Nullable Branch without(NodeId member) {
    if (member.equals(contact)) {
      nextContact();
    }
    members.remove(member);
    return members.isEmpty() ? null : this;
  }

  /// Marks a request as in flight, and returns the member to send it to. If the last request
  /// failed, this moves on to the next contact.
  NodeId beginRequest() {
    requestInFlight = true;
    if (failing) {
      nextContact();
    }
    return contact;
  }

  void onAnswered(NodeId respondent, Table answer, long nanos) {
    endRequest(false);
    table = answer.shifted(nanos);
    answeredBy = respondent;
    answeredNanos = nanos;
  }

  /// Records a failed request. The previous answer is kept until it expires, unless the member that
  /// gave it is no longer live.
  void onFailed() {
    endRequest(true);
    if (!members.contains(answeredBy)) {
      table = Table.EMPTY;
    }
  }

  /// Called when a member of the branch sends this node a request. If the current contact is
  /// failing, the caller replaces it. The caller has just shown that it responds.
  void onCalledBy(NodeId caller) {
    if (failing && members.contains(caller)) {
      contact = caller;
      failing = false;
    }
  }

  /// Discards the last answer if it dates from before `nanos`.
  void expire(long nanos) {
    if (answeredNanos - nanos < 0) {
      table = Table.EMPTY;
    }
  }

  boolean hasRequestInFlight() {
    return requestInFlight;
  }

  /// Whether any request has ended, with or without an answer.
  boolean wasTried() {
    return tried;
  }

  Table table() {
    return table;
  }

  private void endRequest(boolean failed) {
    requestInFlight = false;
    tried = true;
    failing = failed;
  }

  private void nextContact() {
    NodeId next = members.higher(contact);
    contact = next == null ? members.first() : next;
    failing = false;
  }
}
