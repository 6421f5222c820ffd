package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.disk.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/// Keeps two commands from starting or stopping the agents of one data directory at the same time.
public final class ClusterLock implements AutoCloseable {
  /// Maximum time to wait for the lock. The holder may be starting a cluster on a busy machine,
  /// where the agents, a change of voters and the applications can each take a minute or two.
  private static final Duration WAIT_MAX = Duration.ofMinutes(5);

  private static final String FILE = "cluster.lock";

  private final FileChannel channel;

  private ClusterLock(FileChannel channel) {
    this.channel = channel;
  }

  /// Acquires the lock of a data directory, and waits if another command holds it.
  ///
  /// @throws CommandFailed if the directory is unusable, or the wait times out
  public static ClusterLock take(Path dataDirectory) throws CommandFailed, InterruptedException {
    ClusterFile.requireOwn(dataDirectory);
    FileChannel channel;
    try {
      PrivateFiles.createDirectories(dataDirectory);
      PrivateFiles.tighten(dataDirectory);
      channel =
          PrivateFiles.open(
              dataDirectory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new CommandFailed(
          dataDirectory
              + " cannot be used as the data directory: choose another directory with --data-dir",
          e);
    }
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    try {
      FileLock lock = channel.tryLock();
      if (lock == null) {
        System.err.println("waiting for another dcore command that starts or stops these agents…");
      }
      while (lock == null) {
        if (System.nanoTime() > deadline) {
          channel.close();
          throw new CommandFailed(
              "another dcore command is still starting or stopping the agents in "
                  + dataDirectory
                  + ": wait for it, or stop it");
        }
        Thread.sleep(Duration.ofMillis(50));
        lock = channel.tryLock();
      }
      return new ClusterLock(channel);
    } catch (IOException e) {
      throw new CommandFailed(dataDirectory + " cannot be locked: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException _) {
      // The lock is released when the process exits anyway.
    }
  }
}
