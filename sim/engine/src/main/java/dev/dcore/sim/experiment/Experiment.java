package dev.dcore.sim.experiment;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.base.Parameters;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Defines the system that `dcore sim measure` load-tests. Before each run, the command passes an
/// `Experiment` to the `measure` method in your source file:
///
/// ```java
/// static void measure(Experiment experiment) {
///   experiment.service(
///       host -> new Store(host, experiment.nodes()),
///       request ->
///           request.isRead() ? new Get(request.key()) : new Put(request.key(), request.value()));
/// }
/// ```
///
/// Clients send each [Request] to the nearest running node. The run fails unless every key behaves
/// like a linearizable register, or the command has `--allow-stale`.
@Api
public final class Experiment {
  /// Sends the load test's requests to a program that was declared with [Experiment#processes].
  @FunctionalInterface
  public interface Client {
    /// Performs a request. This method runs on a new thread on the node's machine, and may block.
    ///
    /// @param node the name of that machine, such as `n2`
    /// @return the value that was read; ignored for a write
    /// @throws Exception if the request failed, in which case a write may still take effect
    long call(String node, Request request) throws Exception;
  }

  private final int nodes;
  private final Parameters parameters;
  private @Nullable Subject subject;
  private boolean oneKey;

  /// Creates an experiment for one run.
  ///
  /// @param parameters the unparsed parameter values from the command line, by name
  /// @hidden
  @Internal
  public Experiment(int nodes, Map<String, String> parameters) {
    this.nodes = nodes;
    this.parameters = new Parameters(parameters);
  }

  /// Returns the number of nodes, which are named n1 to nN. If the protocol has a fixed leader,
  /// make n1 the leader. The option `--vary leader=each` assumes this: it places n1 in each region
  /// in turn.
  public int nodes() {
    return nodes;
  }

  /// Returns this run's value of `--vary NAME=…`, or `defaultValue` if the option is absent.
  ///
  /// @throws IllegalArgumentException if the value is not an integer
  public long parameter(String name, long defaultValue) {
    return parameters.get(name, defaultValue);
  }

  /// Like [#parameter(String, long)], for a duration such as `500ms`.
  ///
  /// @throws IllegalArgumentException if the value is not a duration
  public Duration parameter(String name, Duration defaultValue) {
    return parameters.get(name, defaultValue);
  }

  /// Declares that the protocol is a single register, so that all requests have the key 0.
  public void oneKey() {
    oneKey = true;
  }

  /// Measures a service, which runs on every node.
  ///
  /// @param questions converts a load test request into a request to the service. For a read, the
  ///   service must answer with the key's value. For a write, its answer is ignored
  public void service(
      Service.Factory service, Function<Request, ? extends Question<Long>> questions) {
    declare(new ServiceSubject(service, questions));
  }

  /// Measures a program.
  ///
  /// @param start code that starts a process on each of the [machines][Simulated#machine] n1 to nN
  public void processes(Simulated.Program start, Client client) {
    declare(new ProcessSubject(start, client));
  }

  /// Measures the replicated store, with the parameters `voters` and `election-timeout`.
  ///
  /// @hidden
  @Internal
  public void store() {
    declare(StoreSubject.of(this));
  }

  private void declare(Subject declared) {
    if (subject != null) {
      throw new IllegalArgumentException("measure() must call service() or processes() only once");
    }
    subject = declared;
  }

  /// Returns the names that have been passed to `parameter`.
  ///
  /// @hidden
  @Internal
  public Set<String> asked() {
    return parameters.asked();
  }

  Subject subject() {
    if (subject == null) {
      throw new IllegalArgumentException(
          "measure() starts nothing: call experiment.service or experiment.processes");
    }
    return subject;
  }

  boolean hasOneKey() {
    return oneKey;
  }
}
