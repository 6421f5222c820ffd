package dev.dcore.cli.sim.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.cli.sim.reports.EvidenceJson;
import dev.dcore.cli.sim.source.CompiledSource;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.Findings;
import dev.dcore.sim.campaign.runner.Restarts;
import dev.dcore.sim.campaign.runner.Summary;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.campaign.runner.Totals;
import dev.dcore.sim.campaign.seeds.Origin;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.campaign.seeds.Shard;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.RunNotes;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// The result of one shard of a *campaign*, which simulates a source file with many seeds. Each
/// shard prints its result as JSON, and `sim merge` reads and combines the results. The JSON is the
/// usual output of `sim run --json`, plus a `shard` object with these fields:
///
/// ```text
/// format        the version of this layout
/// name          the shard, such as "3/20"
/// campaign      see the parameter below
/// jdk           the JDK that ran the shard
/// lastSeed      the highest seed that ran
/// faultsWanted  whether random fault injection was enabled
/// faultsNamed   whether the user chose the kinds of faults with --faults
/// preemption    where threads could be preempted
/// reached       for each `sometimes` property, whether it held in any run
/// warnings      the warnings that hold for the whole shard
/// caveats       the other warnings, with their kind, number of runs and first seed
/// exemptions    what the runs did not explore because they met exempt classes
/// checked       the packages in which they looked for data races
/// shortest      the shortest run for each failure in the top-level field "failed"
/// ```
///
/// @param campaign a checksum of the code and the settings, equal for all shards of one campaign
record ShardReport(
    Shard shard, String campaign, String jdk, double wallSeconds, Findings findings) {
  private static final int FORMAT = 1;

  /// @param seeds the number of consecutive seeds in all shards together
  static ShardReport of(
      Summary summary, CompiledSource source, Origin origin, long firstSeed, long seeds) {
    TargetPlan plan = summary.plan();
    SeedRunner.Scope scope = summary.scope();
    List<Object> settings =
        List.of(
            plan.target().name(),
            plan.nodes(),
            plan.faults(),
            plan.preemption(),
            plan.draws().options(Dialect.COMMAND),
            origin.classPath(),
            firstSeed,
            seeds,
            scope.shard().count());
    CRC32 checksum = new CRC32();
    checksum.update(settings.toString().getBytes(UTF_8));
    source.classes().forEach(checksum::update);
    String campaign = HexFormat.of().toHexDigits((int) checksum.getValue());
    return new ShardReport(
        scope.shard(), campaign, origin.jdk(), summary.wallSeconds(), summary.findings());
  }

  /// Returns the value of the `shard` field of the JSON output.
  JsonObject json() {
    return new JsonObject()
        .with("format", FORMAT)
        .with("name", shard.toString())
        .with("campaign", campaign)
        .with("jdk", jdk)
        .with("lastSeed", findings.totals().lastSeed())
        .with("faultsWanted", findings.subject().faultsWanted())
        .with("faultsNamed", findings.subject().faultsNamed())
        .with("preemption", findings.subject().preemption().name())
        .with("reached", findings.evidence().reached())
        .with("warnings", warnings(true).map(it -> it.caveat().name()).toList())
        .with("caveats", warnings(false).map(ShardReport::caveat).toList())
        .with("checked", findings.checkedPackages())
        .with("exemptions", findings.exemptions())
        .with("shortest", shortest(findings));
  }

  private Stream<Findings.RunWarning> warnings(boolean plain) {
    return findings.runWarnings().stream()
        .filter(it -> plain == (it.caveat().kind() == Caveat.Kind.GAP));
  }

  private static JsonObject caveat(Findings.RunWarning warning) {
    return new JsonObject()
        .with("text", warning.caveat().name())
        .with("kind", warning.caveat().kind().name())
        .with("unless", warning.caveat().unless())
        .with("runs", warning.runs())
        .with("seed", warning.firstSeed());
  }

  /// Describes, for each distinct failure, the run that hit it earliest in virtual time.
  static List<JsonObject> shortest(Findings findings) {
    return findings.failures().stream().map(each -> example(each.shortest())).toList();
  }

  private static JsonObject example(Findings.Example example) {
    RunResult run = example.run();
    return new JsonObject()
        .with("why", run.failure())
        .with("details", run.details())
        .with("seed", run.seed())
        .with("virtualSeconds", run.seconds())
        .with("events", run.recentEvents())
        .with("replay", example.replay());
  }

  /// Parses the JSON that `sim run --shard --json` printed.
  ///
  /// @throws IOException if the text is not a shard's report. The message says why
  static ShardReport parse(String text) throws IOException {
    if (text.isBlank()) {
      throw new IOException("it is empty, so its shard was killed or is still running");
    }
    // Wrap the text in an array to detect trailing content, which the parser would otherwise
    // ignore.
    List<JsonObject> objects = JsonObject.parseList("[" + text + "]");
    JsonObject json = objects.size() == 1 ? objects.getFirst() : new JsonObject();
    if (!json.containsKey("shard")) {
      throw new IOException(
          json.containsKey("error")
              ? "its shard ended with an error: " + json.text("error")
              : "it is not a result of `sim run --shard I/N --json`");
    }
    JsonObject shard = json.object("shard");
    if (shard.number("format") != FORMAT) {
      throw new IOException("another release of dcore wrote it");
    }
    try {
      return new ShardReport(
          Shard.parse(shard.text("name")),
          shard.text("campaign"),
          shard.text("jdk"),
          seconds(json, "wallSeconds"),
          readFindings(json, shard));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static Findings readFindings(JsonObject json, JsonObject shard) throws IOException {
    // The field is absent for a program that starts its own nodes.
    int nodes =
        json.containsKey("nodes") ? (int) json.number("nodes") : TargetPlan.NODES_SET_BY_PROGRAM;
    Findings findings =
        new Findings(
            new Findings.Subject(
                json.exact("file"),
                Dialect.COMMAND,
                nodes,
                shard.flag("faultsWanted"),
                shard.flag("faultsNamed"),
                Preemption.valueOf(shard.text("preemption"))));
    findings.add(
        new Totals(
            json.number("runs"),
            json.number("seed"),
            shard.number("lastSeed"),
            json.textOrNull("traceHash"),
            json.number("skipped"),
            json.number("verified")));
    if (!json.exact("differs").isEmpty()) {
      findings.addNondeterminism(json.exact("differs"));
    }
    if (json.flagOrFalse("incomplete")) {
      findings.markIncomplete();
    }
    shard.texts("warnings").forEach(findings::addWarning);
    readNotes(json, shard, findings);
    for (JsonObject each : json.list("restarts")) {
      findings.add(new Restarts(each.exact("why"), each.number("times"), readSeeds(each)));
    }
    List<JsonObject> failed = json.list("failed");
    List<JsonObject> shortest = shard.list("shortest");
    if (failed.size() != shortest.size()) {
      throw new IOException("the fields failed and shortest differ in length");
    }
    for (int i = 0; i < failed.size(); i++) {
      SortedSet<Long> seeds = readSeeds(failed.get(i));
      findings.add(
          new Findings.Failure(
              readExample(failed.get(i), seeds.first()),
              readExample(shortest.get(i), shortest.get(i).number("seed")),
              seeds));
    }
    return findings;
  }

  private static void readNotes(JsonObject json, JsonObject shard, Findings findings)
      throws IOException {
    findings.add(
        new RunNotes(
            false,
            false,
            readFaults(json.object("faults")),
            EvidenceJson.read(json),
            List.of(),
            shard.textsOrNone("exemptions"),
            shard.textsOrNone("checked"),
            List.of()));
    for (JsonObject each :
        shard.containsKey("caveats") ? shard.list("caveats") : List.<JsonObject>of()) {
      Caveat caveat =
          new Caveat(
              each.exact("text"),
              Caveat.Kind.valueOf(each.text("kind")),
              each.textOrNull("unless"));
      findings.add(new Findings.RunWarning(caveat, each.number("runs"), each.number("seed")));
    }
  }

  private static Map<FaultKind, Integer> readFaults(JsonObject json) throws IOException {
    Map<FaultKind, Integer> faults = new TreeMap<>();
    for (FaultKind kind : FaultKind.values()) {
      if (json.containsKey(TargetPlan.faultName(kind))) {
        faults.put(kind, (int) json.number(TargetPlan.faultName(kind)));
      }
    }
    return faults;
  }

  private static Findings.Example readExample(JsonObject json, long seed) throws IOException {
    String details = json.get("details") == null ? "" : json.exact("details");
    long nanos = Math.round(seconds(json, "virtualSeconds") * 1e9);
    return new Findings.Example(
        new RunResult(
            seed,
            RunResult.Verdict.failed(Ending.VIOLATION, json.exact("why"), details, null),
            "",
            nanos,
            0,
            json.textsOrNone("events"),
            RunNotes.none(),
            Map.of()),
        json.exact("replay"));
  }

  private static SortedSet<Long> readSeeds(JsonObject json) throws IOException {
    if (json.get("seeds") instanceof List<?> seeds
        && !seeds.isEmpty()
        && seeds.stream().allMatch(Number.class::isInstance)) {
      return new TreeSet<>(seeds.stream().map(seed -> ((Number) seed).longValue()).toList());
    }
    throw new IOException("the field seeds is missing or not a list of numbers");
  }

  private static double seconds(JsonObject json, String field) throws IOException {
    return Objects.requireNonNullElse(json.decimalOrNull(field), (double) json.number(field));
  }
}
