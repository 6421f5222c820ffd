package dev.dcore.cli.sim.run;

import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.node.admin.JsonObject;
import java.util.ArrayList;
import java.util.List;

/// Prints the result of each [Variation] of a run. The JSON of several is printed at the end, as
/// one document.
final class VariantReports {
  private final Output output;
  private final boolean isSingle;
  private final List<SimReport> results = new ArrayList<>();

  VariantReports(Output output, int variations) {
    this.output = output;
    this.isSingle = variations == 1;
  }

  void add(SimReport result) {
    results.add(result);
    if (isSingle) {
      result.print(output);
    } else if (output.showsProgress()) {
      result.append("\n").print(output);
    }
  }

  void finish() {
    if (!isSingle) {
      long failed = results.stream().filter(each -> !each.passed()).count();
      JsonObject json =
          new JsonObject()
              .with("verdict", SimReport.verdict(failed == 0))
              .with("variants", results.stream().map(SimReport::json).toList());
      new SimReport(failed == 0, json, failed + " of " + results.size() + " variants fail\n")
          .print(output);
    }
  }
}
