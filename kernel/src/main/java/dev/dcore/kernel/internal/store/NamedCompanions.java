package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.store.NamedMachines.Request;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Combines the companions of all state machines in [NamedMachines] into one. A [Companion] holds a
/// state machine's local, unreplicated state, such as its watches and timers.
///
/// A request goes to the companion of the state machine that it names. A request without a name
/// goes to the key-value store's companion. Each named companion sees only the keys of its own
/// state machine.
final class NamedCompanions implements Companion {
  private final Companion keyValues;
  private final Map<String, Named> named = new LinkedHashMap<>();

  /// The watches of named companions. All other watches belong to the key-value store.
  private final Map<Long, Companion> byWatch = new LinkedHashMap<>();

  private record Named(Companion companion, KeySpace keys) {}

  NamedCompanions(Companion keyValues, SortedMap<String, Companion> companions) {
    this.keyValues = keyValues;
    companions.forEach((name, each) -> named.put(name, new Named(each, Request.keys(name))));
  }

  @Override
  public void lead(long nowNanos, StateHistory state) {
    keyValues.lead(nowNanos, state);
    named.values().forEach(each -> each.companion.lead(nowNanos, state.of(each.keys)));
  }

  @Override
  public void follow() {
    keyValues.follow();
    named.values().forEach(each -> each.companion.follow());
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    keyValues.applied(nowNanos, applied);
    if (!(applied instanceof Applied.Executed(long position, byte[] result, var written))) {
      named.values().forEach(each -> each.companion.applied(nowNanos, applied));
      return;
    }
    Applied withoutWrites = new Applied.Executed(position, result, List.of());
    for (Named each : named.values()) {
      List<Entry> machineEntries = within(each.keys, written);
      each.companion.applied(
          nowNanos,
          machineEntries.isEmpty()
              ? withoutWrites
              : new Applied.Executed(position, result, machineEntries));
    }
  }

  /// Returns the written entries that belong to one state machine, with its prefix removed from
  /// their keys.
  private static List<Entry> within(KeySpace keys, List<Entry> written) {
    List<Entry> machineEntries = List.of();
    byte[] prefix = keys.prefix();
    for (int i = 0; i < written.size(); i++) {
      byte[] key = written.get(i).key();
      if (key.length >= prefix.length
          && key[0] == prefix[0] // Quickly rules out the key-value store's keys.
          && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
        machineEntries = machineEntries.isEmpty() ? new ArrayList<>() : machineEntries;
        machineEntries.add(keys.out(written.get(i)));
      }
    }
    return machineEntries;
  }

  @Override
  public void restored(StateHistory state) {
    keyValues.restored(state);
    named.values().forEach(each -> each.companion.restored(state.of(each.keys)));
  }

  @Override
  public long deadlineNanos() {
    long earliest = keyValues.deadlineNanos();
    for (Named each : named.values()) {
      earliest = Math.min(earliest, each.companion.deadlineNanos());
    }
    return earliest;
  }

  /// Collects the commands that the companions want the leader to propose now.
  @Override
  public List<byte[]> due(long nowNanos, int max) {
    List<byte[]> due = new ArrayList<>(keyValues.due(nowNanos, max));
    named.forEach(
        (name, each) -> {
          for (byte[] command : each.companion.due(nowNanos, max - due.size())) {
            due.add(NamedMachines.request(name, command));
          }
        });
    return due;
  }

  /// Returns the earliest logical time that any companion is waiting for, such as the end of a
  /// delay.
  @Override
  public long awaitedNanos(StateHistory state) {
    long earliest = keyValues.awaitedNanos(state);
    for (Named each : named.values()) {
      earliest = Math.min(earliest, each.companion.awaitedNanos(state.of(each.keys)));
    }
    return earliest;
  }

  @Override
  public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    Request request = Request.of(question);
    return request == null
        ? keyValues.askedAsLeader(nowNanos, question, state)
        : companionFor(request).askedAsLeader(nowNanos, request.body(), state.of(request.keys()));
  }

  private Companion companionFor(Request request) throws UnknownQuery {
    Named found = named.get(request.name());
    if (found == null) {
      throw new UnknownQuery(
          ErrorCode.UNSUPPORTED,
          "this node has no companion for the state machine \"" + request.name() + "\"");
    }
    return found.companion;
  }

  @Override
  public String watch(long watch, byte[] question, StateHistory state) throws UnknownQuery {
    Request request = Request.of(question);
    if (request == null) {
      return keyValues.watch(watch, question, state);
    }
    Companion companion = companionFor(request);
    String refusal = companion.watch(watch, request.body(), state.of(request.keys()));
    if (refusal.isEmpty()) {
      byWatch.put(watch, companion);
    }
    return refusal;
  }

  /// Applies a request that modifies an existing watch. Returns false for any other request.
  @Override
  public boolean amend(byte[] question, StateHistory state) throws UnknownQuery {
    Request request = Request.of(question);
    return request == null
        ? keyValues.amend(question, state)
        : companionFor(request).amend(request.body(), state.of(request.keys()));
  }

  @Override
  public List<Occupancy> occupancy() {
    List<Occupancy> tables = new ArrayList<>(keyValues.occupancy());
    named.values().forEach(each -> tables.addAll(each.companion.occupancy()));
    return tables;
  }

  @Override
  public void endWatch(long watch) {
    Companion companion = byWatch.remove(watch);
    (companion == null ? keyValues : companion).endWatch(watch);
  }

  @Override
  public List<Long> ready() {
    List<Long> ready = new ArrayList<>(keyValues.ready());
    named.values().forEach(each -> ready.addAll(each.companion.ready()));
    return ready;
  }

  @Override
  public boolean isReady(long watch) {
    return byWatch.getOrDefault(watch, keyValues).isReady(watch);
  }

  @Override
  public List<Long> newlyReady() {
    List<Long> ready = new ArrayList<>(keyValues.newlyReady());
    named.values().forEach(each -> ready.addAll(each.companion.newlyReady()));
    return ready;
  }

  @Override
  public List<byte[]> take(long watch) {
    return byWatch.getOrDefault(watch, keyValues).take(watch);
  }

  @Override
  public List<byte[]> take(long watch, long bytesMax) {
    return byWatch.getOrDefault(watch, keyValues).take(watch, bytesMax);
  }

  @Override
  public long nextBytes(long watch) {
    return byWatch.getOrDefault(watch, keyValues).nextBytes(watch);
  }
}
