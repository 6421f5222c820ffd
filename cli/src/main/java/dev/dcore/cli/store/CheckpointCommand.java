package dev.dcore.cli.store;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.api.None;
import dev.dcore.node.store.StoreApi;
import picocli.CommandLine.Command;

/// `dcore checkpoint`.
@Command(
    name = "checkpoint",
    description = {
      "Writes a checkpoint of one agent's store.",
      "After a restart the agent loads it and reads only the newer part of its log. "
          + "Agents also write checkpoints by themselves. Reads and writes continue meanwhile."
    })
public final class CheckpointCommand extends AskingCommand {
  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return output.line(agents.callStore(StoreApi.CHECKPOINT, None.NONE), CheckpointCommand::text);
  }

  private static String text(StoreApi.Checkpoint done) {
    return done.origin().name()
        + " wrote checkpoint "
        + done.checkpoint()
        + ": "
        + done.chunksWritten()
        + " parts, "
        + done.bytesWritten()
        + " bytes; "
        + done.chunksKept()
        + " had not changed; the log begins with entry "
        + done.logFirst();
  }

  /// `dcore compact`.
  @Command(
      name = "compact",
      description = {
        "Shortens the log of one agent's store.",
        "Writes two checkpoints, after which older log files are deleted. Two, so that a "
            + "good one is left if the last is damaged."
      })
  public static final class Compact extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(agents.callStore(StoreApi.COMPACT, None.NONE), CheckpointCommand::text);
    }
  }
}
