package dev.dcore.cli.crdt;

import dev.dcore.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/// `dcore crdt`.
@Command(
    name = "crdt",
    description = {
      "Updates and reads counters, sets and maps that need no leader.",
      "Every agent has a replica and accepts updates, even in a partition. The replicas "
          + "converge once they can reach each other. The first update creates an object."
    },
    subcommands = {
      UpdateCommands.Add.class,
      UpdateCommands.Enable.class,
      UpdateCommands.Disable.class,
      UpdateCommands.SetValue.class,
      UpdateCommands.Insert.class,
      UpdateCommands.Put.class,
      UpdateCommands.Remove.class,
      UpdateCommands.Delete.class,
      ReadCommands.Get.class,
      ReadCommands.Watch.class,
      ReadCommands.ListObjects.class,
      ReplicaCommands.Status.class,
      ReplicaCommands.Forget.class
    })
public final class CrdtCommand extends CommandGroup {}
