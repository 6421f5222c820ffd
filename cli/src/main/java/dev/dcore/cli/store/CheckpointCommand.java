package dev.dcore.cli.store;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.store.StoreApi;
import picocli.CommandLine.Command;

/// `dcore checkpoint`.
@Command(
    name = "checkpoint",
    description = {
      "Writes a checkpoint of one agent's store.",
      "On restart, the agent loads the checkpoint and replays only the log after it. Agents "
          + "also write checkpoints automatically. Reads and writes are not blocked."
    })
public final class CheckpointCommand extends AskingCommand {
  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    agents.options().refuseSeveral();
    return output.line(agents.callStore(StoreApi.CHECKPOINT, None.NONE), CheckpointCommand::text);
  }

  private static String text(StoreApi.Checkpoint result) {
    return result.origin().name()
        + " wrote checkpoint "
        + result.checkpoint()
        + ": "
        + result.chunksWritten()
        + " parts, "
        + result.bytesWritten()
        + " bytes; "
        + result.chunksKept()
        + " unchanged; the log starts at entry "
        + result.logFirst();
  }

  /// `dcore compact`.
  @Command(
      name = "compact",
      description = {
        "Compacts the log of one agent's store.",
        "Writes two checkpoints and then deletes the older log files. If the newer "
            + "checkpoint is damaged, the agent can recover from the other."
      })
  public static final class Compact extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      agents.options().refuseSeveral();
      return output.line(agents.callStore(StoreApi.COMPACT, None.NONE), CheckpointCommand::text);
    }
  }
}
