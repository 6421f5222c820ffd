package dev.dcore.cli.sim.measure;

import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.costs.Link;
import dev.dcore.sim.costs.Regions;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Reports the round-trip times between regions that were simulated in a parameter [Sweep]. Only
/// regions that have nodes or clients are included. Jitter and loss are omitted if the sweep varies
/// them, since they then differ from one row of results to the next.
final class RoundTrips {
  static final String TITLE = "round trips used, in ms ± jitter";

  private final Regions regions;
  private final TreeSet<Integer> usedRegions = new TreeSet<>();
  private final boolean jitterVaries;
  private final boolean lossVaries;

  RoundTrips(Sweep sweep) {
    this.regions = sweep.variants().getFirst().setup().costs().regions();
    this.jitterVaries = sweep.varies("jitter");
    this.lossVaries = sweep.varies("loss");
    for (Variant variant : sweep.variants()) {
      usedRegions.addAll(variant.setup().placement());
      usedRegions.addAll(variant.setup().load().regions());
    }
  }

  /// Returns the round-trip times as a table with one row and one column per region. The first row
  /// holds the headings.
  List<List<String>> table() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(new ArrayList<>(List.of("from")));
    for (int from : usedRegions) {
      rows.getFirst().add(name(from));
      rows.add(new ArrayList<>(List.of(name(from))));
      usedRegions.forEach(to -> rows.getLast().add(text(regions.link(from, to))));
    }
    return rows;
  }

  /// Returns the round-trip times as one line of text. A pair of regions is listed only once if its
  /// link is the same in both directions.
  String caption() {
    List<String> pairs = new ArrayList<>();
    for (int from : usedRegions) {
      for (int to : usedRegions) {
        Link link = regions.link(from, to);
        boolean symmetric = link.equals(regions.link(to, from));
        if (from <= to || !symmetric) {
          String other = from == to ? "" : (symmetric ? "↔" : "→") + name(to);
          pairs.add(name(from) + other + " " + text(link));
        }
      }
    }
    return TITLE + ": " + String.join("; ", pairs);
  }

  List<JsonObject> json() {
    return usedRegions.stream()
        .flatMap(from -> usedRegions.stream().map(to -> json(from, to)))
        .toList();
  }

  private JsonObject json(int from, int to) {
    Link link = regions.link(from, to);
    return new JsonObject()
        .with("from", name(from))
        .with("to", name(to))
        .with("millis", Estimate.exported(link.roundTripNanos() / 1e6))
        .with("jitterMillis", jitterVaries ? null : Estimate.exported(link.jitterNanos() / 1e6))
        .with("loss", lossVaries ? null : BigDecimal.valueOf(link.loss()));
  }

  private String text(Link link) {
    return Estimate.exported(link.roundTripNanos() / 1e6)
        + (jitterVaries || link.jitterNanos() == 0
            ? ""
            : " ±" + Estimate.exported(link.jitterNanos() / 1e6))
        + (lossVaries || link.loss() == 0
            ? ""
            : ", " + Estimate.exported(100 * link.loss()) + " % loss");
  }

  private String name(int region) {
    return regions.names().get(region);
  }
}
