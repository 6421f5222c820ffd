package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.ChoiceLog;
import dev.dcore.sim.base.Warnings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A log through which every random choice (*draw*) of a simulated run passes. It can record draws,
/// and it can override selected draws without changing the others. Shrinking uses this to remove
/// faults from a failing run.
///
/// This class uses the following terms:
///
/// - The *quiet value* of a draw is the outcome in which nothing unusual happens, such as "the
///   message is not lost". An overridden draw gets this value.
/// - A *surprise* is a draw of the simulated environment with any other outcome, such as a fault or
///   a delay.
/// - A *buggify point*, as in FoundationDB, is a place where the code under test can take a rare
///   path on purpose.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class RunChoices implements ChoiceLog {
  private static final String BUGGIFY = "buggify:";

  /// The buggify point that stops a node.
  private static final String CRASH = "crash-between-effects";

  /// The label prefixes of the draws that the simulated environment makes. Only these draws and
  /// buggify points can be surprises. A protocol's own draws are never forced to be quiet, because
  /// the protocol relies on them. For example, no election would end without random timeouts.
  private static final List<String> ENVIRONMENT_PREFIXES =
      List.of(
          "chaos/", "ambush/", "leader-ambush/", "tail-ambush/", "operator/", "network/", "world/");

  /// One random draw.
  ///
  /// @param label the name of the random stream that it came from
  /// @param ordinal the draw's position in that stream
  /// @param value the value that the run used
  /// @param quiet the value with which nothing unusual happens. Any other value is a surprise.
  public record Drawn(String label, long ordinal, long value, long quiet) {
    /// Returns the name by which [#only] selects this draw: its label, plus its ordinal unless that
    /// is 0.
    public String name() {
      return ordinal == 0 ? label : label + '#' + ordinal;
    }
  }

  private final Predicate<String> quietLabels;
  private final Predicate<String> recordedLabels;
  private final boolean surprises;

  /// The ordinals of the surprises to keep, by label; null to keep all.
  private final @Nullable Map<String, Set<Long>> allowedOrdinals;

  /// The surprises that a saved run is expected to draw; empty for any other run.
  private final List<String> expected;

  private final List<Drawn> drawn = new ArrayList<>();
  private Consumer<Drawn> listener = _ -> {};
  private final Track countingTrack = new CountingTrack();
  private long draws;
  private final Map<String, Integer> buggified = new TreeMap<>();
  private boolean buggifyOver;
  private boolean crashesAllowed = true;

  /// @param quietLabels a filter for the labels whose draws are forced to their quiet value
  /// @param recordedLabels a filter for the labels whose draws are recorded for [#drawn]
  public RunChoices(Predicate<String> quietLabels, Predicate<String> recordedLabels) {
    this(quietLabels, recordedLabels, false, null, List.of());
  }

  private RunChoices(
      Predicate<String> quietLabels,
      Predicate<String> recordedLabels,
      boolean surprises,
      @Nullable Map<String, Set<Long>> allowedOrdinals,
      List<String> expected) {
    this.expected = expected;

    this.quietLabels = quietLabels;
    this.recordedLabels = recordedLabels;
    this.surprises = surprises;
    this.allowedOrdinals = allowedOrdinals;
  }

  /// Returns a log that neither changes nor records draws.
  public static RunChoices plain() {
    return new RunChoices(label -> false, label -> false);
  }

  /// Returns a log that changes no draws and records the surprises; see [#only].
  public static RunChoices withSurprises() {
    return new RunChoices(label -> false, label -> false, true, null, List.of());
  }

  /// Returns a log that allows only the given surprises, and records them. All other draws of the
  /// environment are forced to their quiet value: faults do not happen, messages and disks have
  /// minimal latency, and no buggify point fires. The nodes' and clients' own draws still follow
  /// the seed.
  ///
  /// @param surprises the names ([Drawn#name]) of the surprises to allow
  public static RunChoices only(List<String> surprises) {
    return allowing(surprises, List.copyOf(surprises));
  }

  /// Like [#only], for a run that need not draw all these surprises, and so is never stale.
  public static RunChoices atMost(List<String> surprises) {
    return allowing(surprises, List.of());
  }

  private static RunChoices allowing(List<String> surprises, List<String> expected) {
    Map<String, Set<Long>> allowedOrdinals = new TreeMap<>();
    for (String each : surprises) {
      int separator = each.lastIndexOf('#');
      String label = separator < 0 ? each : each.substring(0, separator);
      long ordinal = separator < 0 ? 0 : Long.parseLong(each.substring(separator + 1));
      allowedOrdinals.computeIfAbsent(label, _ -> new TreeSet<>()).add(ordinal);
    }
    return new RunChoices(label -> false, label -> false, true, allowedOrdinals, expected);
  }

  /// Returns a new log like this one that overrides and records additional draws.
  ///
  /// @param forcedQuiet a filter for further labels whose draws are forced to their quiet value
  /// @param recorded a filter for further labels whose draws are recorded
  public RunChoices and(Predicate<String> forcedQuiet, Predicate<String> recorded) {
    return new RunChoices(
        quietLabels.or(forcedQuiet),
        recordedLabels.or(recorded),
        surprises,
        allowedOrdinals,
        expected);
  }

  /// Returns a new log with these settings.
  public RunChoices copy() {
    return new RunChoices(quietLabels, recordedLabels, surprises, allowedOrdinals, expected);
  }

  /// Like [#copy], for a further run that is never stale.
  public RunChoices again() {
    return new RunChoices(quietLabels, recordedLabels, surprises, allowedOrdinals, List.of());
  }

  /// Records a surprise that was not drawn, so that a saved run lists it for [#takeListed].
  public void take(String label, long number) {
    drawn.add(new Drawn(label, number, 1, 0));
  }

  /// Takes a surprise that no seed draws, and that only shrinking can have listed.
  ///
  /// @return the number after the `#` in its name, if it is listed
  public OptionalLong takeListed(String label) {
    Set<Long> listed = allowedOrdinals == null ? null : allowedOrdinals.get(label);
    if (listed == null) {
      return OptionalLong.empty();
    }
    take(label, Collections.min(listed));
    return OptionalLong.of(drawn.getLast().ordinal());
  }

  /// Whether only listed surprises can happen, as in a saved or shrunk run.
  public boolean isRestricted() {
    return allowedOrdinals != null;
  }

  private static boolean canBeSurprise(String label) {
    return label.contains(BUGGIFY) || ENVIRONMENT_PREFIXES.stream().anyMatch(label::startsWith);
  }

  @Override
  public Track track(String label) {
    boolean forcedQuiet = quietLabels.test(label);
    boolean recordsQuiet = recordedLabels.test(label);
    boolean surprise = surprises && canBeSurprise(label);
    int buggify = label.indexOf(BUGGIFY);
    if (buggify < 0 && !forcedQuiet && !recordsQuiet && !surprise) {
      return countingTrack;
    }
    String buggifyPoint = buggify < 0 ? null : label.substring(buggify + BUGGIFY.length());
    if (buggifyPoint != null) {
      buggified.putIfAbsent(buggifyPoint, 0);
    }
    Set<Long> allowedForLabel =
        forcedQuiet
            ? Collections.emptySet()
            : surprise && allowedOrdinals != null
                ? allowedOrdinals.getOrDefault(label, Collections.emptySet())
                : null;
    return new InterceptingTrack(
        label, buggifyPoint, allowedForLabel, surprise || recordsQuiet, recordsQuiet);
  }

  /// Sets whether a buggify point may crash a node. The default is true. A node that crashes in
  /// this way stays down unless the run has a fault schedule, which restarts it.
  public void allowCrashes(boolean allowed) {
    crashesAllowed = allowed;
  }

  /// Disables all buggify points. This starts the *liveness phase*, in which faults have ended and
  /// the system must make progress.
  public void endBuggify() {
    buggifyOver = true;
  }

  public long draws() {
    return draws;
  }

  /// Returns how often each buggify point has fired, summed over all nodes. Points that the run
  /// never reached are omitted.
  public Map<String, Integer> buggified() {
    return buggified;
  }

  /// Passes each recorded draw to the listener from now on, as the draw is made.
  public void onKept(Consumer<Drawn> next) {
    listener = next;
  }

  /// Returns the recorded draws, in order.
  public List<Drawn> drawn() {
    return drawn;
  }

  /// Warns if a run has passed without drawing all the surprises given to [#only]. The code has
  /// then changed since they were saved, and the pass says nothing about the failure.
  ///
  /// @return whether the saved run is stale
  public boolean warnIfStale() {
    if (expected.isEmpty()) {
      return false;
    }
    SequencedSet<String> missed = new LinkedHashSet<>(expected);
    drawn.forEach(each -> missed.remove(each.name()));
    if (!missed.isEmpty()) {
      Warnings.printOnce(
          "the saved run no longer applies, so its pass does not show that the bug is fixed: it never drew "
              + missed.getFirst());
    }
    return !missed.isEmpty();
  }

  /// Counts draws without recording or changing them. All labels that are neither recorded nor
  /// overridden share one instance.
  private final class CountingTrack implements Track {
    @Override
    public long settle(long ordinal, long value, long quiet) {
      draws++;
      return value;
    }
  }

  /// Records or overrides the draws of one label.
  private final class InterceptingTrack implements Track {
    private final String label;
    private final @Nullable String buggifyPoint;

    /// The ordinals of the draws that keep their random value, or null if all of them do.
    private final @Nullable Set<Long> allowedOrdinals;

    private final boolean recorded;
    private final boolean recordsQuiet;

    InterceptingTrack(
        String label,
        @Nullable String buggifyPoint,
        @Nullable Set<Long> allowedOrdinals,
        boolean recorded,
        boolean recordsQuiet) {
      this.label = label;
      this.buggifyPoint = buggifyPoint;
      this.allowedOrdinals = allowedOrdinals;
      this.recorded = recorded;
      this.recordsQuiet = recordsQuiet;
    }

    // Returns the track that handles this label's draws when they come out quiet by chance.
    @Override
    public Track ofQuiet() {
      return recordsQuiet ? this : countingTrack;
    }

    /// Returns the value that the run uses for a draw: the drawn value, or else the quiet value if
    /// the draw is overridden.
    @Override
    public long settle(long ordinal, long drawnValue, long quiet) {
      draws++;
      boolean forcedQuiet = allowedOrdinals != null && !allowedOrdinals.contains(ordinal);
      // A buggify point's first draw decides whether it is enabled, and later draws whether it
      // fires.
      boolean decidesFiring = buggifyPoint != null && ordinal > 0;
      boolean disabled =
          (buggifyPoint != null && buggifyOver)
              || (decidesFiring && !crashesAllowed && CRASH.equals(buggifyPoint));
      long value = forcedQuiet || disabled ? quiet : drawnValue;
      if (buggifyPoint != null && decidesFiring && value != quiet) {
        buggified.merge(buggifyPoint, 1, Integer::sum);
      }
      if (recorded && (recordsQuiet || value != quiet)) {
        Drawn last = new Drawn(label, ordinal, value, quiet);
        drawn.add(last);
        listener.accept(last);
      }
      return value;
    }
  }
}
