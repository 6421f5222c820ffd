package dev.dcore.cli.sim.reports;

import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.admin.JsonObject;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of one or more simulated runs, as a command reports it: in JSON, as text, and in its
/// exit code.
public record SimReport(boolean passed, JsonObject json, String text) {

  public SimReport with(String field, @Nullable Object value) {
    return withAll(new JsonObject().with(field, value));
  }

  public SimReport withAll(Map<String, ? extends @Nullable Object> fields) {
    JsonObject merged = new JsonObject(json);
    merged.putAll(fields);
    return new SimReport(passed, merged, text);
  }

  public SimReport withText(String replacement) {
    return new SimReport(passed, json, replacement);
  }

  public SimReport withVerdict(boolean passes) {
    return new SimReport(passes, json, text).with("verdict", verdict(passes));
  }

  public SimReport append(String lines) {
    return withText(text + lines);
  }

  public void print(Output output) {
    output.lines(json, _ -> ShownText.lines(text));
  }

  public int exitCode() {
    return passed ? 0 : 1;
  }

  public static String verdict(boolean passed) {
    return passed ? "pass" : "fail";
  }

  public static double rounded(double value) {
    return Math.round(value * 1_000) / 1_000.0;
  }
}
