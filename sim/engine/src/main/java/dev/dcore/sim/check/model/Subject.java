package dev.dcore.sim.check.model;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The input of the model checker: the services, clients, faults and properties that a user's
/// `simulate` method declares. There are three kinds of property:
///
/// - An *invariant* (`always`) must hold in every state.
/// - A *situation* (`sometimes`) should occur in at least one run.
/// - A *goal* (`eventually`) must become true at some point.
///
/// While a property is being evaluated, it can read the nodes through this class. Nodes are indexed
/// from 0.
public final class Subject implements Shape.Stateless {
  record Property(String description, BooleanSupplier holds) {}

  record Clients(
      int count,
      Function<Choice, ? extends Question<?>> questions,
      SequentialModel<?, ?, ?> model) {}

  final List<Service.Factory> services = new ArrayList<>();
  final List<Property> invariants = new ArrayList<>();
  final List<Property> situations = new ArrayList<>();
  final List<Property> goals = new ArrayList<>();
  final Set<FaultKind> faults = EnumSet.noneOf(FaultKind.class);
  @Nullable Clients clients;
  boolean linearizable;

  /// The nodes that properties may read. Null except while properties are being evaluated.
  @Nullable List<ModelHost> readableHosts;

  private boolean started;
  private boolean closed;

  public void start(List<Service.Factory> factories) {
    require(!started, "simulate starts a second cluster");
    started = true;
    services.addAll(factories);
  }

  public void always(String description, BooleanSupplier holds) {
    declare();
    invariants.add(new Property(description, holds));
  }

  public void sometimes(String description, BooleanSupplier holds) {
    declare();
    situations.add(new Property(description, holds));
  }

  public void eventually(String description, BooleanSupplier holds) {
    declare();
    goals.add(new Property(description, holds));
  }

  /// Adds faults that may occur. Goals that were declared earlier are dropped, because they need
  /// not hold once these faults occur.
  public void faults(Collection<FaultKind> kinds) {
    declare();
    faults.addAll(kinds);
    goals.clear();
  }

  public void clients(
      int count,
      Function<Choice, ? extends Question<?>> questions,
      SequentialModel<?, ?, ?> model) {
    require(clients == null, "simulate starts a second group of clients");
    clients = new Clients(count, questions, model);
  }

  /// Requires that the clients' history is linearizable.
  public void checkClients() {
    declare();
    linearizable = true;
  }

  /// Checks that declarations are still allowed.
  ///
  /// @throws NotCheckable if `simulate` has returned
  public void declare() {
    require(!closed, "a property or a service controls the cluster");
  }

  private static void require(boolean allowed, String problem) {
    if (!allowed) {
      throw new NotCheckable(problem + ", which the model checker does not support");
    }
  }

  boolean hasProperty() {
    return linearizable || !invariants.isEmpty() || !situations.isEmpty() || !goals.isEmpty();
  }

  /// Rejects all further declarations, and returns the user's factories, properties and request
  /// generator. The checker searches these objects for state that belongs to no node (see
  /// [Globals]).
  List<Object> close() {
    if (!started) {
      throw new NotCheckable("simulate starts no cluster: it needs trial.start(…)");
    }
    closed = true;
    List<Object> roots = new ArrayList<>(services);
    Stream.of(invariants, situations, goals)
        .flatMap(List::stream)
        .forEach(it -> roots.add(it.holds));
    if (clients != null) {
      roots.add(clients.questions);
    }
    return roots;
  }

  public SimProcess.Modelled node(int node) {
    return new SimProcess.Modelled() {
      @Override
      public boolean running() {
        return host(node).up();
      }

      @Override
      public int starts() {
        return host(node).starts();
      }
    };
  }

  public List<Service> services(int node) {
    return host(node).services();
  }

  /// Queries a running node. The answer arrives before this method returns, or never.
  public <A> void ask(int node, Question<A> question, Consumer<A> answer) {
    host(node).probe(question, answer);
  }

  private ModelHost host(int node) {
    List<ModelHost> hosts = readableHosts;
    require(hosts != null, "the nodes are read outside always(), sometimes() and eventually()");
    return Objects.requireNonNull(hosts).get(node);
  }
}
