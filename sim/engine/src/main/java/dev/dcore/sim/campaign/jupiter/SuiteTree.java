package dev.dcore.sim.campaign.jupiter;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;

/// The root of the [SuiteEngine]. Its children are the roots of the other engines, as in a
/// `@Suite`.
final class SuiteTree extends EngineDescriptor {
  /// By the ID of each.
  private final Map<String, TestEngine> engines = new TreeMap<>();

  SuiteTree(TestDescriptor root) {
    super(root.getUniqueId(), root.getDisplayName());
  }

  void add(TestEngine engine, TestDescriptor tests) {
    engines.put(engine.getId(), engine);
    addChild(tests);
  }

  /// Returns the ID that a node of this tree has in its own engine.
  static UniqueId originalId(TestDescriptor node) {
    List<UniqueId.Segment> segments = node.getUniqueId().getSegments();
    UniqueId id = UniqueId.forEngine(segments.get(1).getValue());
    for (UniqueId.Segment each : segments.subList(2, segments.size())) {
      id = id.append(each);
    }
    return id;
  }

  /// Returns the name of the class of the engine that a node of this tree belongs to.
  static String engineClassOf(TestDescriptor node) {
    TestDescriptor parent = node.getParent().orElseThrow();
    return parent instanceof SuiteTree tree
        ? tree.engineOf(node).getClass().getName()
        : engineClassOf(parent);
  }

  private TestEngine engineOf(TestDescriptor child) {
    return Objects.requireNonNull(engines.get(child.getUniqueId().getLastSegment().getValue()));
  }

  /// Runs all tests in the real JVM.
  void execute(ExecutionRequest request, EngineExecutionListener listener) {
    for (TestDescriptor tests : List.copyOf(getChildren())) {
      Engines.executePlainly(engineOf(tests), tests, request, listener);
    }
  }
}
