package dev.dcore.node.crdt;

import static dev.dcore.node.Dcore.await;

import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.leaderless.Kind;
import dev.dcore.kernel.leaderless.Questions.Listed;
import dev.dcore.kernel.leaderless.Questions.Page;
import dev.dcore.node.CrdtCounter;
import dev.dcore.node.CrdtCustom;
import dev.dcore.node.CrdtFlag;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.CrdtMultiMap;
import dev.dcore.node.CrdtMultiRegister;
import dev.dcore.node.CrdtRegister;
import dev.dcore.node.CrdtSet;
import dev.dcore.node.Crdts;
import dev.dcore.node.base.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Implements the public `Crdts` API on top of a [CrdtSession]. Both members and clients use it.
public final class SessionCrdts extends Crdts {
  private final CrdtSession session;

  public SessionCrdts(CrdtSession session) {
    this.session = session;
  }

  @Override
  public Crdts within(Duration timeout) {
    return new SessionCrdts(session.within(timeout));
  }

  @Override
  public Crdts discardingUnknownFields() {
    return new SessionCrdts(session.discardingUnknownFields());
  }

  @Override
  public CrdtCounter counter(String name) {
    return new ReplicatedCounter(session.object(name, Kind.COUNTER));
  }

  @Override
  public CrdtFlag flag(String name) {
    return new ReplicatedFlag(session.object(name, Kind.FLAG));
  }

  @Override
  public <V> CrdtRegister<V> register(String name, Class<V> type) {
    return new ReplicatedRegister<>(session.object(name, Kind.REGISTER), type);
  }

  @Override
  public <V> CrdtMultiRegister<V> multiRegister(String name, Class<V> type) {
    return new ReplicatedMultiRegister<>(session.object(name, Kind.MULTI_REGISTER), type);
  }

  @Override
  public CrdtSet set(String name) {
    return new ReplicatedSet(session.object(name, Kind.SET));
  }

  @Override
  public <V> CrdtMap<V> map(String name, Class<V> type) {
    return new ReplicatedMap<>(session.object(name, Kind.MAP), type);
  }

  @Override
  public <V> CrdtMultiMap<V> multiMap(String name, Class<V> type) {
    return new ReplicatedMultiMap<>(session.object(name, Kind.MULTI_MAP), type);
  }

  @Override
  public <T extends Crdt<T>> CrdtCustom<T> custom(String name, Class<T> type, T initial) {
    Objects.requireNonNull(initial, "the initial state is null");
    return new ReplicatedCustom<>(session.object(name, Kind.CUSTOM), type, initial);
  }

  @Override
  public List<Summary> list(String prefix) throws DcoreException, InterruptedException {
    List<Summary> summaries = new ArrayList<>();
    for (byte[] from = new byte[0]; from != null; ) {
      Page<Listed> page = await(session.replica().list(Texts.requireEncodable(prefix), from));
      for (Listed each : page.items()) {
        String type = CrdtNames.word(each.object().kind());
        summaries.add(new Summary(each.object().name(), type, each.size()));
      }
      from = page.next();
    }
    return List.copyOf(summaries);
  }

  @Override
  public List<Replica> replicas() throws DcoreException, InterruptedException {
    return await(session.replica().status()).replicas().stream()
        .map(each -> new Replica(each.member(), each.reachable(), each.behind(), each.ahead()))
        .toList();
  }

  @Override
  public boolean forget(String member) throws DcoreException, InterruptedException {
    return await(session.replica().forget(Texts.requireEncodable(member)));
  }
}
