package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.reconciliation.Copy;
import dev.dcore.kernel.reconciliation.Decision;
import dev.dcore.kernel.reconciliation.StandardRule;
import dev.dcore.node.Node;
import dev.dcore.node.Reconciled;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Routes that merge the keys which each agent keeps by itself.
final class ReconciliationRoutes {
  private static final List<String> PARAMETERS = List.of("prefix", "after", "rule");
  private static final byte[] FIRST = {};

  private final Node node;

  ReconciliationRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get("/v1/reconcile", PARAMETERS, request -> json(reconcile(request, false)));
    routes.post("/v1/reconcile", PARAMETERS, request -> json(reconcile(request, true)));
  }

  private JsonObject reconcile(Request request, boolean write)
      throws RequestRefused, InterruptedException {
    StandardRule rule = rule(request.text("rule"));
    if (node.sharesKeyValues()) {
      return GroupRoutes.named(node);
    }
    request.expectAnswer(Reconciled.STEP_BYTES);
    byte[] given = request.bytesOrNull("after");
    byte[] after = given == null ? FIRST : given;
    Reconciled step = await(node.cluster().reconcile(KvRoutes.prefix(request), after, rule, write));
    return GroupRoutes.named(node)
        .withEach("keys", step.decisions(), each -> decision(each, step))
        .with("agreed", step.agreed())
        .with("silent", step.silent())
        .withBytes("next", "nextEncoding", step.next());
  }

  private static StandardRule rule(String typed) throws RequestRefused {
    try {
      return StandardRule.valueOf(typed.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException _) {
      throw new RequestRefused(
          400,
          "rule must be one of "
              + Arrays.toString(StandardRule.values()).replaceAll("[\\[\\]]", ""));
    }
  }

  private static JsonObject decision(Decision decision, Reconciled step) {
    JsonObject json = KvRoutes.addKey(new JsonObject(), decision.key());
    json.withEach(
        "copies", decision.copies().entrySet(), each -> copy(each.getKey(), each.getValue()));
    if (!decision.refusal().isEmpty()) {
      return json.with("refusal", decision.refusal());
    }
    JsonObject failures = new JsonObject();
    for (Reconciled.Failure each : step.failures()) {
      if (Arrays.equals(each.key(), decision.key())) {
        failures.with(each.member(), each.reason());
      }
    }
    List<String> members =
        decision.edits().keySet().stream().filter(each -> !failures.containsKey(each)).toList();
    return json.withBytes("value", "encoding", decision.value())
        .with("deleted", decision.deletes())
        .with("members", members)
        .with("failures", failures);
  }

  /// `written` is null when the agent does not know the time.
  private static JsonObject copy(String member, Copy copy) {
    return new JsonObject()
        .with("member", member)
        .withBytes("value", "encoding", copy.value())
        .with(
            "written",
            copy.writtenMillis() == 0
                ? null
                : Instant.ofEpochMilli(copy.writtenMillis()).toString());
  }
}
