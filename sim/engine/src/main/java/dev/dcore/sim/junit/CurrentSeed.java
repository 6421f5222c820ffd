package dev.dcore.sim.junit;

import dev.dcore.sim.machines.World;
import java.util.List;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;

/// The only invocation of a [Seeds] method when JUnit itself runs inside a simulation.
final class CurrentSeed implements TestTemplateInvocationContext, ParameterResolver {
  @Override
  public List<Extension> getAdditionalExtensions() {
    return List.of(this);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getDeclaringExecutable().isAnnotationPresent(Seeds.class);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    long seed = World.current().simulation().seed();
    return parameter.getParameter().getType() == Run.class ? Run.of(seed) : (Object) seed;
  }
}
