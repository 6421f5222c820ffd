import module java.base;
import dev.dcore.sim.program.Simulated;

/// The tests' client. It repeats each request until it succeeds, so a service that does no work
/// cannot pass.
class Customer {
  /// Longer than any fault.
  static final Duration PATIENCE = Duration.ofSeconds(90);

  static String get(String url) throws Exception {
    return send(url, () -> Web.get(url));
  }

  static String post(String url) throws Exception {
    return send(url, () -> Web.post(url));
  }

  private static String send(String url, Callable<String> request) throws Exception {
    StringBuilder reply = new StringBuilder();
    Simulated.await(url + " is unavailable", PATIENCE, () -> {
      try {
        reply.append(request.call());
        return true;
      } catch (IOException e) {
        return false; // Normal under faults.
      }
    });
    return reply.toString();
  }
}
