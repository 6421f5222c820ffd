package dev.dcore.node;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.store.StateMachine;
import java.util.Map;

/// A program that nodes run: `dcore agent --app`, `dcore up --app` and [NodeBuilder#application]
/// take it. It needs a public constructor without parameters for the first two.
///
/// ```java
/// public class Greeter implements Application {
///   public ApplicationSpec spec() {
///     return ApplicationSpec.of("greeter").onOneNode();
///   }
///
///   public ApplicationRun start(ApplicationContext context) {
///     context.thread(() -> greetForEver(context.node()));
///     return () -> {};
///   }
/// }
/// ```
public interface Application {
  /// Its name and version, where it runs, and what it needs. Asked once.
  ApplicationSpec spec();

  /// State machines that the nodes replicate for it, by name, as [NodeBuilder#stateMachine] has
  /// them. Asked once.
  default Map<String, StateMachine> stateMachines() {
    return Map.of();
  }

  /// Begins a run, and returns when it works. Called again when a run has failed, and for each
  /// share that this node gets of an application [by key][ApplicationSpec#byKey]; shares run
  /// concurrently.
  ///
  /// @throws Exception then it is called again after a backoff, which grows from a second to a
  ///   minute
  ApplicationRun start(ApplicationContext context) throws Exception;
}
