package dev.dcore.cli.applications;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.applications.ApplicationStart.Missing;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplicationStartTest {
  private static final ApplicationSpec WEB = ApplicationSpec.of("web");

  private static String run(String state, int failures, String note) {
    return "{\"name\": \"web\", \"state\": \"%s\", \"failures\": %d, \"note\": \"%s\"}"
        .formatted(state, failures, note);
  }

  private static Missing missing(ApplicationSpec spec, String... runs) throws IOException {
    String overview =
        "{\"members\": [{\"name\": \"n1\", \"applications\": [%s]}]}"
            .formatted(String.join(",", runs));
    return ApplicationStart.missing(JsonObject.parse(overview), List.of(spec), 1);
  }

  @Test
  void allRunsAndAllSharesAreWaitedFor() throws Exception {
    Missing notYet = new Missing("the application web does not run yet", false, false);
    String running = run("running", 0, "");
    assertEquals(notYet, missing(WEB, run("starting", 0, "")));
    assertEquals(notYet, missing(WEB.onOneNode()));
    assertEquals(notYet, missing(WEB.byKey(2), running));
    assertEquals(new Missing("", false, false), missing(WEB.byKey(2), running, running));
    assertEquals(new Missing("", false, false), missing(WEB, running));
  }

  @Test
  void oneThatWaitsForAnotherHasNotFailed() throws Exception {
    assertEquals(
        new Missing("the application web does not run on n1: needs db", false, false),
        missing(WEB, run("waiting", 0, "needs db")));
  }

  @Test
  void oneThatKeepsFailingEndsTheWaitUnlessAnotherNodeGetsIt() throws Exception {
    String reason = "the application web does not run on n1: no luck";
    assertEquals(new Missing(reason, true, false), missing(WEB, run("waiting", 1, "no luck")));
    assertEquals(new Missing(reason, true, true), missing(WEB, run("waiting", 3, "no luck")));
    assertEquals(
        new Missing(reason, true, false), missing(WEB.onOneNode(), run("waiting", 3, "no luck")));
  }
}
