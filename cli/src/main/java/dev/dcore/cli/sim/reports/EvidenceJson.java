package dev.dcore.cli.sim.reports;

import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.evidence.Count;
import dev.dcore.sim.monitoring.evidence.Evidence;
import java.io.IOException;
import java.util.function.BiConsumer;

/// Writes a campaign's [Evidence] as JSON, and reads it from the result of a shard.
public final class EvidenceJson {
  private EvidenceJson() {}

  public static JsonObject of(Evidence evidence) {
    JsonObject json = new JsonObject();
    for (Count count : Count.values()) {
      json.put(count.field(), evidence.total(count));
    }
    JsonObject faults = new JsonObject();
    evidence.relevantFaults().forEach((kind, is) -> faults.put(TargetPlan.faultName(kind), is));
    return json.with("relevantFaults", faults)
        .with("calls", evidence.calls())
        .with("places", evidence.places());
  }

  /// A result without the field `evidence` has only the situations that were reached.
  public static Evidence read(JsonObject result) throws IOException {
    Evidence evidence = new Evidence();
    readFlags(result.object("shard").object("reached"), evidence::sometimes);
    if (result.containsKey("evidence")) {
      JsonObject json = result.object("evidence");
      for (Count count : Count.values()) {
        // A count that the result lacks is zero.
        evidence.count(count, json.containsKey(count.field()) ? json.number(count.field()) : 0);
      }
      readFlags(json.object("calls"), evidence::call);
      JsonObject faults = json.object("relevantFaults");
      for (FaultKind kind : FaultKind.values()) {
        if (faults.containsKey(TargetPlan.faultName(kind))) {
          evidence.fault(kind, faults.flag(TargetPlan.faultName(kind)));
        }
      }
      JsonObject places = json.object("places");
      for (String place : places.keySet()) {
        readFlags(places.object(place), (fault, struck) -> evidence.place(place, fault, struck));
      }
    }
    return evidence;
  }

  private static void readFlags(JsonObject json, BiConsumer<String, Boolean> action)
      throws IOException {
    for (String name : json.keySet()) {
      action.accept(name, json.flag(name));
    }
  }
}
