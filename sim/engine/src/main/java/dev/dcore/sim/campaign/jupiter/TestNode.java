package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.loading.ClassPath;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestTemplate;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.AbstractTestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;

/// A class, a method or an invocation in the tree of simulated tests. It has the name, the source
/// and the tags that its engine gave it, so builds and IDEs select and show it as usual.
final class TestNode extends AbstractTestDescriptor {
  /// The classes that also have ordinary tests. A rerun of the failed tests would not show that.
  private static final Set<String> MIXED_CLASSES = new ConcurrentSkipListSet<>();

  /// What the engine has discovered. For an invocation, this is its method.
  private final TestDescriptor original;

  private final TestIdentifier names;
  private final Type type;

  private TestNode(UniqueId id, TestDescriptor original, TestIdentifier names, Type type) {
    super(id, names.getDisplayName(), sourceOf(original));
    this.original = original;
    this.names = names;
    this.type = type;
  }

  /// Surefire names a report after its class. If another engine runs the rest of the class, one
  /// report would replace the other.
  private static @Nullable TestSource sourceOf(TestDescriptor original) {
    TestSource source = original.getSource().orElse(null);
    if (!(source instanceof ClassSource type)
        || System.getProperty("surefire.test.class.path") == null
        || !engineIdOf(original).equals(SimulatorEngine.ID)) {
      return source;
    } else if (original.getDescendants().stream()
        .filter(TestNode::hasMethodSource)
        .anyMatch(each -> nearest(each, SimulatedTest.class).isEmpty())) {
      MIXED_CLASSES.add(type.getClassName());
    }
    return MIXED_CLASSES.contains(type.getClassName())
        ? ClassSource.from(type.getClassName() + "-simulated")
        : source;
  }

  /// Returns a node without a parent, for a test of any engine.
  static TestNode of(TestDescriptor test) {
    return new TestNode(test.getUniqueId(), methodOf(test), TestIdentifier.from(test), Type.TEST);
  }

  /// A dynamic test may name any source, so its method is the outermost one.
  private static TestDescriptor methodOf(TestDescriptor test) {
    return test.getParent().map(TestNode::methodOf).filter(TestNode::hasMethodSource).orElse(test);
  }

  /// Copies the selected methods below `from`, and the classes that contain them.
  static void copy(TestDescriptor from, TestDescriptor to, Predicate<TestNode> isSelected) {
    for (TestDescriptor each : from.getChildren()) {
      Type type = isOneTest(each) ? Type.TEST : Type.CONTAINER;
      TestNode node = new TestNode(each.getUniqueId(), each, TestIdentifier.from(each), type);
      copy(each, node, isSelected);
      if ((node.isMethod() || each.isTest())
          ? isSelected.test(node) && !node.isTwin()
          : !node.children.isEmpty()) {
        to.addChild(node);
      }
    }
  }

  private static boolean isOneTest(TestDescriptor test) {
    return (test.isTest() || nearest(test, Seeds.class).isPresent())
        && count(test, "class-template") == count(test, "class-template-invocation");
  }

  private static long count(TestDescriptor test, String segmentType) {
    return test.getUniqueId().getSegments().stream()
        .filter(segment -> segment.getType().endsWith(segmentType))
        .count();
  }

  /// `@SimulatedTest` implies `@Test`, so Jupiter finds a parameterized method with it twice.
  private boolean isTwin() {
    return original.isTest() && nearest(TestTemplate.class).isPresent();
  }

  boolean isMethod() {
    return hasMethodSource(this);
  }

  static boolean hasMethodSource(TestDescriptor test) {
    return test.getSource().orElse(null) instanceof MethodSource;
  }

  MethodSource method() {
    return (MethodSource) getSource().orElseThrow();
  }

  /// Returns the nearest class that the engine names, or the engine's own if a test has none.
  String className() {
    for (TestDescriptor each = original; each != null; each = each.getParent().orElse(null)) {
      if (each.getSource().orElse(null) instanceof MethodSource method) {
        return method.getClassName();
      } else if (each.getSource().orElse(null) instanceof ClassSource type) {
        return type.getClassName();
      }
    }
    return SuiteTree.engineClassOf(original);
  }

  ClassPath classPath() {
    TestSource source = getSource().orElse(null);
    return ClassPath.of(
        source instanceof MethodSource method
            ? method.getJavaClass()
            : ClassSource.from(className()).getJavaClass());
  }

  /// A runner may name no method, and append the arguments to the name of a test.
  String methodName() {
    return isMethod()
        ? method().getMethodName()
        : getLegacyReportingName().replaceFirst("(?s)(?<=\\S)\\s*[(\\[].*", "");
  }

  /// Returns the ID of the engine that has discovered a test, such as `junit-jupiter`.
  static String engineIdOf(TestDescriptor test) {
    return engineOf(test.getUniqueId()).getLastSegment().getValue();
  }

  /// The sources of other engines need not name real methods, and Jupiter may then be missing.
  static boolean isOfJupiter(TestDescriptor test) {
    String engine = engineIdOf(test);
    return engine.equals(Engines.JUPITER) || engine.equals(SimulatorEngine.ID);
  }

  /// Returns the name of a method or an invocation, such as `WalletTest.withdraws[2]`. An
  /// overloaded method also has its parameter types.
  String name() {
    if (!isOfJupiter(this)) {
      String simpleName = className().substring(className().lastIndexOf('.') + 1);
      return simpleName + "." + getLegacyReportingName();
    }
    StringBuilder name = new StringBuilder();
    StringBuilder indexes = new StringBuilder();
    for (UniqueId.Segment segment : getUniqueId().getSegments()) {
      String value = segment.getValue();
      if (value.startsWith("#")) {
        indexes.append('[').append(value.substring(1)).append(']');
      } else if (segment.getType().contains("class")) {
        name.append(value.substring(value.lastIndexOf('.') + 1)).append('.');
      }
    }
    String parameters = isOverloaded() ? "(" + method().getMethodParameterTypes() + ")" : "";
    return name + method().getMethodName() + parameters + indexes;
  }

  private boolean isOverloaded() {
    return original.getParent().orElseThrow().getChildren().stream()
        .anyMatch(
            each ->
                each.getSource().orElse(null) instanceof MethodSource other
                    && other.getMethodName().equals(method().getMethodName())
                    && !other.equals(method()));
  }

  /// Finds an annotation on this node, or else on the classes around it.
  <A extends Annotation> Optional<A> nearest(Class<A> annotation) {
    return nearest(original, annotation);
  }

  private static <A extends Annotation> Optional<A> nearest(TestDescriptor test, Class<A> type) {
    if (!isOfJupiter(test)) {
      return Optional.empty();
    }
    Optional<A> own =
        switch (test.getSource().orElse(null)) {
          case MethodSource it -> AnnotationSupport.findAnnotation(it.getJavaMethod(), type);
          case ClassSource it -> AnnotationSupport.findAnnotation(it.getJavaClass(), type);
          case null, default -> Optional.empty();
        };
    return own.or(() -> test.getParent().flatMap(parent -> nearest(parent, type)));
  }

  /// Whether the method has [SimulatedTest], or any class around it has. JUnit treats a static
  /// nested class as unrelated, so [#nearest] may not find that annotation.
  boolean isAnnotated() {
    return nearest(SimulatedTest.class).isPresent()
        || (isOfJupiter(this)
            && Stream.<Class<?>>iterate(
                    method().getJavaClass(), Objects::nonNull, Class::getEnclosingClass)
                .anyMatch(each -> AnnotationSupport.isAnnotated(each, SimulatedTest.class)));
  }

  TestProgram program(ClassPath path, Map<String, String> settings) {
    boolean isOfSuite = isOfSuite();
    return new TestProgram(
        path,
        className(),
        isOfSuite ? SuiteTree.engineClassOf(original) : Engines.JUPITER_CLASS,
        isOfSuite
            ? SuiteTree.originalId(this)
            : moved(getUniqueId(), UniqueId.forEngine(Engines.JUPITER)),
        getDisplayName(),
        settings,
        nearest(SimulatedTest.class).isPresent() || nearest(Seeds.class).isEmpty(),
        new Reports());
  }

  /// Whether the [SuiteEngine] has this test. A `@Suite` among its tests may contain annotated
  /// ones.
  boolean isOfSuite() {
    return getUniqueId().hasPrefix(UniqueId.forEngine(SuiteEngine.ID))
        && !engineIdOf(this).equals(SimulatorEngine.ID);
  }

  /// Adds one of this method's [invocations][TestProgram#invocations], and returns it.
  TestNode add(TestIdentifier invocation) {
    UniqueId id = moved(invocation.getUniqueIdObject(), engineOf(getUniqueId()));
    TestNode node = new TestNode(id, original, invocation, Type.TEST);
    addChild(node);
    return node;
  }

  private static UniqueId moved(UniqueId id, UniqueId engine) {
    List<UniqueId.Segment> segments = id.getSegments();
    UniqueId result = engine;
    for (int i = engineOf(id).getSegments().size(); i < segments.size(); i++) {
      result = result.append(segments.get(i));
    }
    return result;
  }

  /// Returns the innermost engine. In a `@Suite`, that is not the first segment.
  static UniqueId engineOf(UniqueId id) {
    return id.getLastSegment().getType().equals("engine") ? id : engineOf(id.removeLastSegment());
  }

  @Override
  public Type getType() {
    return type;
  }

  @Override
  public boolean mayRegisterTests() {
    return isMethod() && !isTest();
  }

  @Override
  public Set<TestTag> getTags() {
    return names.getTags();
  }

  @Override
  public String getLegacyReportingName() {
    return names.getLegacyReportingName();
  }
}
