package dev.dcore.node.internal.store;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Decides from a member's options and its data directory where its keys are.
///
/// Invariant: a member with seeds gets no standalone store unless its user asked for one, and a
/// default never hides what the directory holds.
///
/// The file `shared-keys` holds `true` if gossip shared the keys at the last start, and otherwise
/// `false`. The other files cannot tell, because backups of shared keys open a standalone store
/// too. Releases before 0.8 did not write it.
public final class StoreChoice {
  private static final String FILE = "shared-keys";
  private static final String GOSSIP = "gossip";

  /// What a member does if it has no coordinator, no voters and no replica.
  public enum Fallback {
    /// It becomes a learner of the cluster's replicated store.
    LEARNER,
    /// It uses the standalone store that it has, or creates one while it is alone.
    IMPLICIT,
    /// It needs no fallback, or its user has asked for a standalone store.
    NONE
  }

  private final Path directory;
  private final @Nullable Boolean recorded;
  private final @Nullable String coordinator;
  private final boolean gossipsKeys;
  private final Fallback fallback;

  /// Whether the member ran under an earlier release in a cluster without a replicated store.
  /// Gossip was the default there, and may hold its services and settings.
  private final boolean gossipedByDefault;

  /// @param coordinator the name of the configured coordinator, or null
  /// @param sharedKeys the option of that name, or null if it is not set
  /// @param namesStore whether the options ask for a replicated store, as `voters` does
  public StoreChoice(
      Path directory,
      @Nullable String coordinator,
      @Nullable Boolean sharedKeys,
      boolean namesStore,
      boolean hasSeeds)
      throws NodeFailed {
    this.directory = directory;
    this.recorded = read(directory);
    boolean unspecified = coordinator == null && sharedKeys == null && !namesStore;
    boolean shared = Boolean.TRUE.equals(recorded);
    this.coordinator = unspecified && shared ? GOSSIP : coordinator;
    this.gossipsKeys =
        GOSSIP.equals(this.coordinator)
            && (sharedKeys == null ? shared || !holdsStore(directory) : sharedKeys);
    this.gossipedByDefault =
        unspecified
            && recorded == null
            && Files.exists(directory.resolve("members.0"))
            && !Files.exists(directory.resolve(Founding.FILE))
            && !hasMetReplicatedStore(directory);
    if (unspecified && !shared) {
      boolean learns = hasSeeds && !gossipedByDefault && !holdsStandaloneStore(directory);
      this.fallback = learns ? Fallback.LEARNER : Fallback.IMPLICIT;
    } else {
      this.fallback = hasSeeds && "raft".equals(coordinator) ? Fallback.LEARNER : Fallback.NONE;
    }
  }

  /// Returns the coordinator that the options or the directory name, or null.
  public @Nullable String coordinator() {
    return coordinator;
  }

  public boolean gossipsKeys() {
    return gossipsKeys;
  }

  public Fallback fallback() {
    return fallback;
  }

  /// Records the choice for the next start. Call it once the directory is locked.
  ///
  /// @param hasGroup whether the member belongs to a replicated store, or waits for one
  public void save(boolean hasGroup) throws NodeFailed {
    boolean matters = recorded != null || gossipsKeys || !hasGroup || fallback == Fallback.LEARNER;
    if (matters && !gossipedByDefault && !Boolean.valueOf(gossipsKeys).equals(recorded)) {
      try {
        record(directory, gossipsKeys);
      } catch (IOException e) {
        throw new NodeFailed(directory.resolve(FILE) + " cannot be written: " + e.getMessage(), e);
      }
    }
  }

  static void record(Path directory, boolean gossipsKeys) throws IOException {
    PrivateFiles.replace(directory.resolve(FILE), gossipsKeys + "\n");
  }

  private static @Nullable Boolean read(Path directory) throws NodeFailed {
    Path file = directory.resolve(FILE);
    try {
      return switch (Files.exists(file) ? Files.readString(file).strip() : null) {
        case null -> null;
        case "true" -> true;
        case "false" -> false;
        default -> throw new IOException("it holds neither true nor false");
      };
    } catch (IOException e) {
      throw new NodeFailed(
          "%s cannot be read (%s): delete it, and start once with --shared-keys=true or false"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  /// Whether the directory holds a store of either kind. A restored one has no log yet.
  public static boolean holdsStore(Path directory) {
    return Files.exists(directory.resolve(LogConfig.DEFAULT.directory()))
        || Files.exists(directory.resolve("checkpoint"));
  }

  /// A log beside the bootstrap's file belongs to a replica.
  private static boolean holdsStandaloneStore(Path directory) {
    return holdsStore(directory) && !Files.exists(directory.resolve(Founding.FILE));
  }

  /// Whether a replicated store has announced itself to this member while it had no replica.
  static boolean hasMetReplicatedStore(Path directory) {
    return Files.exists(directory.resolve(Founding.HOLDERS_FILE));
  }
}
