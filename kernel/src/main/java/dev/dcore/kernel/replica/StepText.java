package dev.dcore.kernel.replica;

import dev.dcore.kernel.cluster.stable.StableInput;
import dev.dcore.kernel.cluster.swim.SwimInput;
import dev.dcore.kernel.consensus.RaftEffect;
import dev.dcore.kernel.consensus.RaftInput;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogInput;

/// Provides the labels with which [Steps] traces the inputs and effects of protocols such as Raft
/// and SWIM.
final class StepText {
  private StepText() {}

  /// Returns the input's class name, followed by the kind of message, timer or disk event that it
  /// carries.
  static String describe(Object input) {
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
  static String destination(RaftEffect effect) {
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

  static String method(DiskOperation operation) {
    String name = name(operation);
    return "Disk." + Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  static String name(Object object) {
    return object.getClass().getSimpleName();
  }
}
