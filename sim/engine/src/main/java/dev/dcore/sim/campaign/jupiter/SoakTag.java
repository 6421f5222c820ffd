package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.junit.Seeds;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.AbstractTestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;

/// [Seeds] implies the tag `soak`, which a build may exclude to skip its own long tests.
final class SoakTag {
  private SoakTag() {}

  /// Warns if the build skips a `@Seeds` test below `root` only because of that tag.
  static void warnIfExcluded(EngineDiscoveryRequest request, TestDescriptor root) {
    if (!(request instanceof LauncherDiscoveryRequest build)) {
      return;
    }
    Filter<TestDescriptor> filter = Filter.composeFilters(build.getPostDiscoveryFilters());
    for (TestDescriptor test : root.getDescendants()) {
      if (test.getSource().orElse(null) instanceof MethodSource method
          && AnnotationSupport.isAnnotated(method.getJavaMethod(), Seeds.class)
          && filter.apply(test).excluded()
          && filter.apply(new Untagged(test)).included()) {
        Warnings.printOnce(
            "this build skips @Seeds tests, because they have the tag soak: to run them, exclude"
                + " \"soak & !dcore-seeds\" instead");
      }
    }
  }

  /// A test as it would be without the tag.
  private static final class Untagged extends AbstractTestDescriptor {
    private final TestDescriptor test;

    Untagged(TestDescriptor test) {
      super(test.getUniqueId(), test.getDisplayName(), test.getSource().orElse(null));
      this.test = test;
      test.getParent().ifPresent(this::setParent);
    }

    @Override
    public Type getType() {
      return test.getType();
    }

    @Override
    public Set<TestTag> getTags() {
      Set<TestTag> tags = new LinkedHashSet<>(test.getTags());
      tags.remove(TestTag.create("soak"));
      return tags;
    }
  }
}
