package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.campaign.runner.ProgramTarget;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.loading.Delegating;
import dev.dcore.sim.machines.TestProcess;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;

/// One run of a test in a [TestProcess]. This class does not need JUnit.
final class IsolatedTest implements Simulated.Program, Delegating {
  private final ClassPath path;
  private final String className;
  private final Preemption preemption;
  private final TestProcess.Body body;

  /// The run's copy of the test's class, once it is loaded.
  private volatile Class<?> type = IsolatedTest.class;

  IsolatedTest(ClassPath path, String className, Preemption preemption, TestProcess.Body body) {
    this.path = path;
    this.className = className;
    this.preemption = preemption;
    this.body = body;
  }

  /// Returns the test as the target of a campaign.
  static ProgramTarget target(
      String name, ClassPath path, String className, TestProcess.Body body) {
    return new ProgramTarget(
        name, (_, preemption, _) -> new IsolatedTest(path, className, preemption, body));
  }

  @Override
  public Class<?> target() {
    return type;
  }

  @Override
  public void run() throws Exception {
    Simulated.preempt(preemption);
    var loader = path.forTest(className, preemption, IsolatedTest.class.getClassLoader());
    type = loader.loadClass(className);
    TestProcess.run(loader, type, body);
  }
}
