package dev.dcore.node.internal.operations.dashboard;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.operations.doctor.Witness;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/// Asks this agent itself, with the lowest role that may open the dashboard.
record LocalWitness(Server server, Scheduler scheduler) implements Witness {
  private static final Pass READER = Pass.lasting("dashboard", Role.READ);

  @Override
  public <Q, A> A call(Endpoint<Q, A> endpoint, Q request, Duration timeout) throws IOException {
    return within(timeout, () -> server.callLocally(READER, endpoint, request));
  }

  @Override
  public String metrics(Duration timeout) throws IOException {
    return within(timeout, server::metrics);
  }

  private <A> A within(Duration timeout, Callable<A> work) throws IOException {
    try {
      return scheduler.timeout(scheduler.supply(work), timeout).join();
    } catch (CompletionException e) {
      throw switch (Failures.causeOf(e)) {
        case RequestRefused refused ->
            new AdminClient.Refused(refused.status(), refused.code(), refused.sentence());
        case TimeoutException _ -> new IOException("no answer in " + timeout.toMillis() + " ms");
        case Throwable other -> new IOException(other.getMessage(), other);
      };
    }
  }
}
