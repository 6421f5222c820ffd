package dev.dcore.node.internal.audit;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.node.Codec;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects events that leave gaps in the audit trail: a crash, a restore from a backup, or the loss
/// of a member and its log. Thread-safe; its methods block on the disk. It keeps two files:
///
/// ```text
/// audit.json     the State record, as JSON
/// audit.closed   an empty marker. A graceful stop creates it if the whole log was written,
///                and the next start deletes it
/// ```
///
/// The clean-shutdown marker is a separate file so that a starting agent can clear it by deletion,
/// which works even on a full disk.
final class Continuity {
  /// Maximum number of former members to remember. The oldest are forgotten first. A search that
  /// reaches back to a forgotten member still reports a gap, because its period also includes the
  /// members that left later.
  private static final int FORMER_MAX = 100;

  private static final Logger LOG = LoggerFactory.getLogger(Continuity.class);

  /// A current or former member.
  ///
  /// @param gone when the member was first seen to be down or missing; null while it runs
  record KnownMember(String id, String name, @Nullable Instant gone) {
    /// Returns when the member stopped running, or `Instant.MAX` if it is still running.
    Instant until() {
      return Objects.requireNonNullElse(gone, Instant.MAX);
    }
  }

  /// The content of `audit.json`.
  ///
  /// @param era the revision at which the store resumed after its last restore (see [#onEra]), or
  ///   null until it is known
  record State(@Nullable Long era, List<KnownMember> members) {
    State {
      members = List.copyOf(members);
    }
  }

  private final Path file;
  private final Path shutdownMarker;
  private final AuditLog log;
  private final Scheduler scheduler;

  // Guarded by this.
  private State state = new State(null, List.of());
  private @Nullable State lastSavedState;
  private boolean stopped;

  Continuity(Path directory, AuditLog log, Scheduler scheduler) {
    this.file = directory.resolve("audit.json");
    this.shutdownMarker = directory.resolve("audit.closed");
    this.log = log;
    this.scheduler = scheduler;
  }

  synchronized void onStart() {
    try {
      boolean cleanShutdown = Files.deleteIfExists(shutdownMarker);
      if (Files.exists(file)) {
        log.expectFile();
        if (!cleanShutdown) {
          log.reportGap("the agent crashed, or could not write its log");
        }
        state =
            Objects.requireNonNull(
                Codec.JSON_RECORDS.decode(Files.readAllBytes(file), State.class));
        lastSavedState = state;
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} cannot be read: {}", file, e.toString());
      log.reportGap("the agent's list of former members was unreadable");
    }
    save();
  }

  synchronized void onStop() {
    stopped = true;
    try {
      if (log.flushCompletely()) {
        PrivateFiles.open(shutdownMarker, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
            .close();
      }
    } catch (IOException e) {
      LOG.debug("The next start will report a gap in the audit log", e);
    }
  }

  /// Logs a restore of the store if the era has changed.
  ///
  /// @param era the revision at which the store resumed after its last restore, or 0 if it was
  ///   never restored
  synchronized void onEra(long era) {
    Long previousEra = state.era();
    if (era != 0 && (previousEra == null || previousEra != era)) {
      // A restore may change any key. Log the whole key range, so that every search by name finds
      // this entry.
      AuditEntry entry =
          new AuditEntry("store.restore", true).name(KeyRange.ALL).detail("revision", era);
      if (previousEra == null) {
        // The restore happened at an unknown time, before this node first read the era.
        entry.detail("time", "earlier");
        log.reportGap("the store was restored earlier, and backups hold no audit log");
      }
      log.record(Actor.MACHINE, entry);
      log.flush();
    }
    state = new State(era, state.members());
    save();
  }

  synchronized void onMembers(List<Member> members) {
    Instant now = scheduler.now();
    SortedMap<String, KnownMember> byId = new TreeMap<>();
    // Mark all known members as gone. The next loop clears the mark for those that are running.
    for (KnownMember each : state.members()) {
      byId.put(
          each.id(), each.gone() == null ? new KnownMember(each.id(), each.name(), now) : each);
    }
    int running = 0;
    for (Member each : members) {
      String id = each.id().toString();
      if (each.state().participates()) {
        byId.put(id, new KnownMember(id, each.name(), null));
        running++;
      } else {
        byId.putIfAbsent(id, new KnownMember(id, each.name(), now));
      }
    }
    List<KnownMember> newestFirst = new ArrayList<>(byId.values());
    newestFirst.sort(Comparator.comparing(KnownMember::until).reversed());
    state =
        new State(
            state.era(),
            newestFirst.subList(0, Math.min(newestFirst.size(), running + FORMER_MAX)));
    save();
  }

  /// Returns the members that went down or left at or after the given time.
  synchronized List<KnownMember> goneSince(Instant from) {
    return state.members().stream()
        .filter(each -> each.gone() != null && !each.until().isBefore(from))
        .toList();
  }

  private void save() {
    try {
      if (!stopped && !state.equals(lastSavedState)) {
        byte[] json = Codec.JSON_RECORDS.encode(state);
        PrivateFiles.replace(file, new String(json, StandardCharsets.UTF_8));
        lastSavedState = state;
      }
    } catch (IOException e) {
      LOG.debug("{} is not saved yet", file, e);
    }
  }
}
