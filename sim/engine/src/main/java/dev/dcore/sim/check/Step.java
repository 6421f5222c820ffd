package dev.dcore.sim.check;

import dev.dcore.kernel.annotations.Internal;
import java.util.ArrayList;
import java.util.List;

/// One step of a run that the model checker found. Nodes are numbered from 1, so node 2 is `n2`.
///
/// @param node the node that takes the step; for a lost message, its receiver
/// @param peer the sender of the message, or the member that dies or revives; 0 if no other node is
///   involved
/// @param what a detail that depends on the kind: the message, the timer, the name of the saved
///   value, or the data that a crash loses. May be empty
/// @param sentIn the index of the step that sent the message, or -1 if this step concerns no
///   message
/// @param sent the messages that the node sends to other nodes in this step
/// @param notes the step's other effects: trace events, random choices, responses to clients, and
///   messages that the node sends to itself
/// @param clockNanos the time since the run began, on the node's clock; always 0 if no service
///   reads the clock
@Internal
public record Step(
    Kind kind,
    int node,
    int peer,
    String what,
    int sentIn,
    List<Sent> sent,
    List<String> notes,
    long clockNanos) {
  /// What causes a step.
  public enum Kind {
    START,
    DELIVERY,
    /// A datagram is delivered, and a copy of it stays in the network.
    DUPLICATE,
    LOSS,
    TIMER,
    SAVE,
    /// A client sends a request to the node.
    QUESTION,
    CRASH,
    RESTART,
    /// The node declares its peer dead.
    SUSPICION,
    /// The node sees its peer alive again.
    REVIVAL,
    /// An hour passes on the node's clock.
    PAUSE
  }

  /// An outgoing message. `message` equals the `what` of the later step that delivers or loses it.
  public record Sent(int to, String message) {}

  public Step {
    sent = List.copyOf(sent);
    notes = List.copyOf(notes);
  }

  /// Returns the cause of the step in words, such as `n2 receives Vote[term=1] from n1`.
  public String cause() {
    String name = "n" + node;
    return switch (kind) {
      case START -> name + " starts";
      case DELIVERY -> name + " receives " + what + " from n" + peer;
      case DUPLICATE -> name + " receives a copy of " + what + " from n" + peer;
      case LOSS -> what + " from n" + peer + " to " + name + " is lost";
      case TIMER -> name + "'s timer " + what + " fires";
      case SAVE -> name + " has saved " + what;
      case QUESTION -> "a client asks " + name + " " + what;
      case CRASH -> name + " crashes" + (what.isEmpty() ? "" : ", and " + what);
      case RESTART -> name + " restarts";
      case SUSPICION -> name + " declares n" + peer + " dead";
      case REVIVAL -> name + " sees n" + peer + " alive again";
      case PAUSE -> "an hour passes on the clock of " + name;
    };
  }

  /// Describes the step's effects: first the notes, and then the sent messages, such as `sends
  /// Ask[term=1] to n2, n3`.
  public List<String> effects() {
    List<String> effects = new ArrayList<>(notes);
    String last = null;
    for (Sent each : sent) {
      // List the receivers of consecutive, equal messages in a single effect.
      String prefix =
          each.message.equals(last) ? effects.removeLast() + "," : "sends " + each.message + " to";
      effects.add(prefix + " n" + each.to);
      last = each.message;
    }
    return effects;
  }

  /// Returns the cause and the effects in one line.
  @Override
  public String toString() {
    StringBuilder line = new StringBuilder(cause());
    effects().forEach(effect -> line.append("; ").append(effect));
    return line.toString();
  }
}
