package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.NetworkTap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;

/// A member writes in bursts, also across a failover. Returns the violations of these invariants:
/// only a process that has offered to read batches gets one, calls keep their order on a stream,
/// and every write succeeds in time.
public final class BurstRun implements LongFunction<List<String>> {
  public static final int WRITES = 256;

  @Override
  public List<String> apply(long seed) {
    Bursts bursts = new Bursts(seed);
    bursts.write(256, 1);
    bursts.write(32 << 10, 1);
    bursts.group.leader().kill();
    bursts.write(256, 5);
    bursts.write(32 << 10, 1);
    return bursts.violations;
  }

  /// Returns the frames of calls and replies that a member's second burst takes.
  public static int framesOfBurst(long seed) {
    Bursts bursts = new Bursts(seed);
    bursts.write(256, 1);
    bursts.frames = 0;
    bursts.write(256, 1);
    return bursts.frames;
  }

  private record Link(int from, int to) {}

  private static final class Bursts implements NetworkTap {
    private static final byte OFFER_TAG = 0x70;

    final SimulatedGroup group;
    final SimProcess member;
    final List<String> violations = new ArrayList<>();
    final Set<Link> offers = new HashSet<>();
    final Map<Link, Long> lastCalls = new HashMap<>();
    int frames;

    Bursts(long seed) {
      group = new SimulatedGroup(seed, 3, 3);
      group.simulation.network().tap(this);
      group.startAll();
      group.runFor(3);
      member = group.client();
      group.runFor(1);
    }

    /// @param middleBytes the size of the value in the middle of the burst
    void write(int middleBytes, int seconds) {
      List<Long> tickets = new ArrayList<>();
      member.pause(); // So it takes all writes in one turn.
      for (int i = 0; i < WRITES; i++) {
        byte[] value = new byte[i == WRITES / 2 ? middleBytes : 256];
        tickets.add(group.begin(member, new KvOp.Put(Bytes.utf8("key-" + i), value)));
      }
      member.resume();
      group.runFor(seconds);
      if (!tickets.stream().allMatch(group::succeeded)) {
        violations.add("a write has not succeeded in time");
      }
    }

    @Override
    public void streamFrame(int from, int to, byte[] frame) {
      if (!ClientMessages.TABLE.knows(Frame.type(frame))) {
        return;
      }
      frames++;
      Link link = new Link(from, to);
      if (frame[Frame.HEADER_BYTES] == OFFER_TAG) {
        offers.add(link);
      }
      switch (decode(frame)) {
        case ClientMessage.Call call -> onCall(link, call);
        case ClientMessage.Reply _ -> {}
        case ClientMessage.Batch batch -> {
          if (!offers.contains(new Link(to, from))) {
            violations.add("a batch goes to a process that has made no offer");
          }
          offers.add(link);
          batch.calls().forEach(call -> onCall(link, call));
        }
      }
    }

    private void onCall(Link link, ClientMessage.Call call) {
      Long last = lastCalls.put(link, call.call());
      if (last != null && last >= call.call()) {
        violations.add("a call has overtaken an earlier one");
      }
    }

    private static ClientMessage decode(byte[] frame) {
      try {
        return ClientMessages.TABLE.decode(Frame.type(frame), Frame.ofStreamFrame(frame).body());
      } catch (MalformedFrame e) {
        throw new AssertionError(e);
      }
    }
  }
}
