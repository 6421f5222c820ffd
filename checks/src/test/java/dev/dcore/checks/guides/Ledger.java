package dev.dcore.checks.guides;

import dev.dcore.kernel.errors.ErrorCode;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/// The calls of one kind, each with its own id, and how they ended. What was acknowledged must be
/// found, and what was refused must not.
final class Ledger {
  @FunctionalInterface
  interface Call {
    void make(String id) throws Exception;
  }

  private final Model model;
  private final String what;
  private final Set<String> acknowledged = new LinkedHashSet<>();
  private final Map<String, Exception> refused = new TreeMap<>();
  private int calls;
  private List<String> checked = List.of();
  private List<String> backedUp = List.of();

  Ledger(Model model, String what) {
    this.model = model;
    this.what = what;
  }

  /// Splits a text to which each call has appended its id and a space.
  static List<String> ids(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }

  void record(Call call) throws Exception {
    String id = String.valueOf(++calls);
    int era = model.era();
    try {
      call.make(id);
    } catch (Exception e) {
      if (ErrorCode.of(e) != ErrorCode.INDETERMINATE) {
        refused.put(id, e);
      }
      throw e;
    }
    if (era == model.era()) {
      acknowledged.add(id);
    }
  }

  List<String> acknowledged() {
    return List.copyOf(acknowledged);
  }

  /// Makes a read that must have, once each, all that was acknowledged before it began.
  List<String> read(Callable<List<String>> read) throws Exception {
    List<String> expected = acknowledged();
    int era = model.era();
    List<String> found = read.call();
    missing(expected, found).ifPresent(text -> model.expect(era != model.era(), text));
    expectOnce(found);
    return found;
  }

  /// Like [#read], for a text of [#ids].
  String readText(Callable<String> read) throws Exception {
    return read(() -> ids(read.call())).stream().map(id -> id + " ").collect(Collectors.joining());
  }

  /// Like [#read], for the number of calls that took effect.
  void count(Callable<Long> read) throws Exception {
    int least = acknowledged.size();
    int era = model.era();
    long found = read.call();
    int most = calls - refused.size();
    model.expect(
        found <= most && (found >= least || era != model.era()),
        "%d of each %s took effect, instead of %d to %d".formatted(found, what, least, most));
  }

  /// For what arrives later than its acknowledgement.
  void awaitAll(Collection<String> found) throws Guide.Unmet {
    expectNoneRefused(found);
    Optional<String> missing = missing(acknowledged, found);
    Guide.Unmet.unless(missing.isEmpty(), missing.orElse(""));
  }

  void expectOnce(List<String> found) {
    expectNoneRefused(found);
    Set<String> seen = new TreeSet<>();
    found.stream()
        .filter(id -> !seen.add(id))
        .forEach(id -> model.expect(false, "the " + what + " " + id + " took effect twice"));
  }

  private void expectNoneRefused(Collection<String> found) {
    for (String id : found) {
      if (refused.containsKey(id)) {
        model.expect(false, "the " + what + " " + id + " took effect despite " + refused.get(id));
      }
    }
  }

  private Optional<String> missing(Collection<String> expected, Collection<String> found) {
    Set<String> missing = new LinkedHashSet<>(expected);
    found.forEach(missing::remove);
    return missing.stream()
        .findFirst()
        .map(
            id ->
                "the acknowledged %s %s is lost, of %d in all".formatted(what, id, missing.size()));
  }

  void onChecked() {
    checked = acknowledged();
  }

  void onBackup() {
    backedUp = acknowledged();
  }

  void onRestore() {
    acknowledged.retainAll(backedUp);
  }

  void onMajorityLost() {
    acknowledged.retainAll(checked);
  }
}
