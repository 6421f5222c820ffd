package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.membership.stable.StableInput;
import dev.dcore.kernel.internal.membership.swim.SwimInput;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.storage.log.LogInput;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import java.util.function.Consumer;

/// Emits trace events for the steps of a protocol such as Raft, SWIM or the log. In each step, a
/// protocol takes one input and produces *effects*, which are actions for the runtime to carry out.
/// This class traces each input, and each effect together with the method that handles it.
///
/// Tracing never affects the protocols, and costs only one branch when it is off.
public final class Steps {
  private final Consumer<TraceEvent> trace;
  private boolean enabled;

  public Steps(boolean enabled, Consumer<TraceEvent> trace) {
    this.enabled = enabled;
    this.trace = trace;
  }

  /// Turns tracing on or off.
  public void want(boolean enable) {
    enabled = enable;
  }

  /// Traces an input.
  ///
  /// @param protocol the protocol that receives the input
  public void input(Object protocol, Object input) {
    if (enabled) {
      trace.accept(new RuntimeTrace.Stepped(name(protocol), describe(input)));
    }
  }

  /// Traces an effect.
  ///
  /// @param handlerName the name of the method that handles the effect
  public void effect(Object effect, String handlerName) {
    if (enabled) {
      trace.accept(new RuntimeTrace.Routed(name(effect), handlerName));
    }
  }

  void effect(DiskOperation operation) {
    if (enabled) {
      trace.accept(new RuntimeTrace.Routed(name(operation), method(operation)));
    }
  }

  /// Traces an effect of Raft, unless it is itself a trace event.
  void effect(RaftEffect effect) {
    if (enabled && !(effect instanceof RaftEffect.Trace)) {
      Object subject = effect instanceof RaftEffect.Send send ? send.message() : effect;
      trace.accept(new RuntimeTrace.Routed(name(subject), destination(effect)));
    }
  }

  /// Returns the input's class name, followed by the kind of message, timer or disk event that it
  /// carries.
  private static String describe(Object input) {
    return switch (input) {
      case SwimInput.Received received -> "Received " + name(received.message());
      case SwimInput.TimerFired fired -> "TimerFired " + name(fired.timer());
      case StableInput.Received received -> "Received " + name(received.message());
      case StableInput.TimerFired fired -> "TimerFired " + fired.timer();
      case RaftInput.Received received -> "Received " + name(received.message());
      case RaftInput.TimerFired fired -> "TimerFired " + fired.timer();
      case LogInput.Disk completion -> "Disk " + name(completion.event());
      default -> name(input);
    };
  }

  /// Returns the name of the method that handles this Raft effect.
  private static String destination(RaftEffect effect) {
    return switch (effect) {
      case RaftEffect.Send _ -> "GroupLog.send";
      case RaftEffect.SaveBallot _ -> "GroupIdentity.saveBallot";
      case RaftEffect.Append _ -> "GroupLog.append";
      case RaftEffect.TruncateFrom _ -> "GroupLog.truncateFrom";
      case RaftEffect.ReadLog _ -> "CatchUpReader.read";
      case RaftEffect.SetTimer _ -> "TimerQueue.set";
      case RaftEffect.CancelTimer _ -> "TimerQueue.cancel";
      case RaftEffect.Committed _ -> "EntryApplier.applyBatch";
      case RaftEffect.Answer _ -> "GroupCallers.onAnswer";
      case RaftEffect.RoleChanged _ -> "GroupCallers.onRole";
      case RaftEffect.TakeSnapshot _ -> "SnapshotServer.serve";
      case RaftEffect.ReleaseSnapshot _ -> "SnapshotServer.release";
      case RaftEffect.ReadChunk _ -> "SnapshotServer.read";
      case RaftEffect.Stage _ -> "SnapshotInstaller.stage";
      case RaftEffect.Unstage _ -> "SnapshotInstaller.drop";
      case RaftEffect.Install _ -> "SnapshotInstaller.beginLoading";
      case RaftEffect.Whole _ -> "GroupDisk.onLogComplete";
      case RaftEffect.Trace _ -> "Tracer.trace";
    };
  }

  private static String method(DiskOperation operation) {
    String name = name(operation);
    return "Disk." + Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  private static String name(Object object) {
    return object.getClass().getSimpleName();
  }
}
