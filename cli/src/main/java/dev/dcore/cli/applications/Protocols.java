package dev.dcore.cli.applications;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.service.ClientSetup;
import dev.dcore.sim.service.Trial;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the protocol among a user's classes. If they have a `simulate` method, it is the services
/// which that method starts, so an agent runs what the simulator has tested. Otherwise it is the
/// only service, or the only public one, whose constructor takes just a host.
public final class Protocols {
  private Protocols() {}

  /// Returns the methods `static void simulate(Trial trial)`.
  public static List<Method> simulateMethods(List<Class<?>> types) {
    return types.stream()
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> method.getName().equals("simulate"))
        .filter(method -> List.of(method.getParameterTypes()).equals(List.of(Trial.class)))
        .filter(method -> Modifier.isStatic(method.getModifiers()))
        .toList();
  }

  /// Returns the protocol's services, or none if the classes have no protocol.
  ///
  /// @param name the file's name, for errors
  /// @param nodes the value of `trial.nodes()`
  static List<Service.Factory> in(String name, List<Class<?>> types, int nodes)
      throws CommandFailed {
    List<Method> methods = simulateMethods(types);
    List<Class<?>> services =
        types.stream()
            .filter(
                type ->
                    Service.class.isAssignableFrom(type)
                        && !Modifier.isAbstract(type.getModifiers()))
            .toList();
    try {
      if (methods.size() == 1) {
        Method simulate = methods.getFirst();
        simulate.setAccessible(true);
        return Trial.servicesOf(trial -> call(() -> simulate.invoke(null, trial)), nodes);
      } else if (services.isEmpty()) {
        return List.of();
      }
      List<Class<?>> candidates =
          services.size() == 1
              ? services
              : services.stream().filter(type -> Modifier.isPublic(type.getModifiers())).toList();
      if (candidates.size() == 1) {
        Constructor<?> constructor = candidates.getFirst().getDeclaredConstructor(Host.class);
        constructor.setAccessible(true);
        return List.of(host -> (Service) call(() -> constructor.newInstance(host)));
      }
    } catch (NoSuchMethodException _) {
      // The message below covers it.
    } catch (RuntimeException | AssertionError | LinkageError e) {
      throw new CommandFailed("the protocol " + name + " cannot be loaded: " + e, e);
    }
    throw new CommandFailed(
        name
            + " does not say which services to start: give it one method `static void simulate(Trial"
            + " trial)`, or one public service whose constructor takes only the Host");
  }

  /// Returns the clients that the only `simulate` method starts.
  static Optional<ClientSetup> clients(List<Class<?>> types, int nodes) {
    List<Method> methods = simulateMethods(types);
    if (methods.size() != 1) {
      return Optional.empty();
    }
    methods.getFirst().setAccessible(true);
    return ClientSetup.of(trial -> call(() -> methods.getFirst().invoke(null, trial)), nodes);
  }

  private interface Reflective {
    Object call() throws ReflectiveOperationException;
  }

  private static Object call(Reflective action) {
    try {
      return action.call();
    } catch (InvocationTargetException e) {
      switch (e.getCause()) {
        case RuntimeException thrown -> throw thrown;
        case Error thrown -> throw thrown;
        case null, default -> throw new IllegalArgumentException(e.getCause());
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
