package dev.dcore.sim.persistence.log;

import static dev.dcore.sim.persistence.log.LogHistory.require;

import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.sim.crash.CrashMachine;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks that a write-ahead log detects the loss of a whole segment, or of the end of a segment's
/// file. The accepted outcomes are:
///
/// - The log reports corruption. If the newest of several segments was lost, the report must name
///   either that segment or a file left behind by an interrupted recovery.
/// - The log opens normally, and has all records that are known to be synced.
/// - The log opens normally with any content. This is accepted only if its sole segment lost its
///   header, because then there may be no evidence that the log ever existed.
///
/// @param history the record of what was written. The checks do not modify it
/// @param before the result of inspecting the files before the loss
/// @param image the contents of all files before the loss. They are restored after each check
record LossCheck(
    CrashMachine machine,
    LogConfig config,
    LogHistory history,
    Inspection before,
    SortedMap<String, byte[]> image) {
  /// The kinds of loss.
  enum Loss {
    DELETED,
    EMPTIED,
    ZEROED,
    /// The file is truncated exactly before its first batch, so no partial batch reveals the loss.
    CUT_AFTER_HEADER,
    CUT_IN_HALF
  }

  private static final int HEADER_BYTES = 512;

  /// Inspects the log on a disk that no process is using.
  static LossCheck begin(CrashMachine machine, LogConfig config, LogHistory history) {
    SortedMap<String, byte[]> image = machine.disk().image();
    Inspection before = new LogProcess(machine, config, history).inspect();
    machine.kill();
    return new LossCheck(machine, config, history, before, image);
  }

  int segments() {
    return before.segments().size();
  }

  /// Injects a loss and checks the log's reaction.
  ///
  /// @param segment the segment's index, from the oldest
  /// @return the label under which the outcome is counted
  String lose(int segment, Loss loss) {
    String file = before.segments().get(segment).file();
    SortedMap<String, byte[]> damagedImage = new TreeMap<>(image);
    switch (loss) {
      case DELETED -> damagedImage.remove(file);
      case EMPTIED -> damagedImage.put(file, new byte[0]);
      case ZEROED -> damagedImage.computeIfPresent(file, (_, bytes) -> new byte[bytes.length]);
      case CUT_AFTER_HEADER ->
          damagedImage.computeIfPresent(file, (_, bytes) -> Arrays.copyOf(bytes, HEADER_BYTES));
      case CUT_IN_HALF -> {
        int half = (int) (HEADER_BYTES + before.segments().get(segment).usedBytes()) / 2;
        damagedImage.computeIfPresent(file, (_, bytes) -> Arrays.copyOf(bytes, half));
      }
    }
    boolean cut = loss == Loss.CUT_AFTER_HEADER || loss == Loss.CUT_IN_HALF;
    machine.disk().load(damagedImage);
    LogEffect effect = new LogProcess(machine, config, history).open();
    machine.kill();
    machine.disk().load(image);
    String failureMessage = file + " was " + loss + ", and the log reported " + effect;
    return switch (effect) {
      case LogEffect.Corrupt corrupt -> {
        boolean newest = segment > 0 && segment == segments() - 1;
        boolean blamesOtherSegment =
            before.segments().stream()
                .map(Inspection.SegmentFacts::file)
                .anyMatch(each -> each.equals(corrupt.file()) && !each.equals(file));
        boolean blamesLostSegment = !blamesOtherSegment && (cut || corrupt.offset() == 0);
        require(!newest || blamesLostSegment || blamesLeftoverFile(corrupt), failureMessage);
        yield "reported as corrupt";
      }
      case LogEffect.Opened opened -> {
        boolean wholeLogLost = segments() == 1 && !cut;
        require(
            wholeLogLost || opened.found().lastSequence() >= history.knownSynced(), failureMessage);
        // The first label means that the lost segment was the log's only one.
        yield wholeLogLost ? "it was all there was" : "nothing missing";
      }
      default -> throw new AssertionError(failureMessage);
    };
  }

  /// Returns whether the report names a file that is not part of the log, such as one left by an
  /// interrupted recovery.
  private boolean blamesLeftoverFile(LogEffect.Corrupt corrupt) {
    return before.others().contains(corrupt.file());
  }
}
