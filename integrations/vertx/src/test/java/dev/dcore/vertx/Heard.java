package dev.dcore.vertx;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A node listener that records each event with the member list visible during the callback.
final class Heard implements NodeListener {
  private final Supplier<List<String>> members;
  private final List<Event> events = new CopyOnWriteArrayList<>();

  record Event(boolean added, String node, List<String> members) {}

  Heard(Supplier<List<String>> members) {
    this.members = members;
  }

  static Heard by(ClusterManager manager) {
    Heard heard = new Heard(manager::getNodes);
    manager.nodeListener(heard);
    return heard;
  }

  static Event added(ClusterManager node, ClusterManager... members) {
    return new Event(true, node.getNodeId(), ids(members));
  }

  static Event left(ClusterManager node, ClusterManager... members) {
    return new Event(false, node.getNodeId(), ids(members));
  }

  static List<String> ids(ClusterManager... members) {
    return Stream.of(members).map(ClusterManager::getNodeId).sorted().toList();
  }

  List<Event> events() {
    return List.copyOf(events);
  }

  @Override
  public void nodeAdded(String node) {
    events.add(new Event(true, node, members.get()));
  }

  @Override
  public void nodeLeft(String node) {
    events.add(new Event(false, node, members.get()));
  }
}
