package dev.dcore.kernel.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that a leader waits for a new voter as long as the voter keeps making progress.
final class NewVoterTest {
  private static final NodeId SELF = new NodeId(1, 1);
  private static final NodeId NEW = new NodeId(1, 2);
  private static final long TERM = 2;
  private static final long STATE = 100_000;
  private static final int CHUNK_BYTES = 100;
  private static final byte[] KEY = {1};

  private final List<RaftEffect> effects = new ArrayList<>();
  private final Raft raft =
      new Raft(
          SELF,
          Abilities.UNKNOWN,
          RaftConfig.DEFAULT,
          Choices.seeded(1, "n1"),
          _ -> Metadata.EMPTY);
  private long nowNanos;

  @Test
  void aSlowSnapshotIsAwaitedAndItsProgressIsShown() {
    addVoter();
    for (int second = 0; second < 120; second++) {
      var chunk = new RaftMessage.Chunk(TERM, STATE, KEY, KEY, new byte[CHUNK_BYTES], false);
      step(new RaftInput.ChunkRead(NEW, chunk));
      passSeconds(1);
    }

    assertEquals(List.of(), failures());
    assertEquals(120 * CHUNK_BYTES, raft.transfers().get(NEW));
  }

  @Test
  void aVoterThatMakesNoProgressIsGivenUp() {
    addVoter();
    passSeconds(21);

    assertEquals(List.of(ErrorCode.TIMEOUT), failures());
  }

  private void addVoter() {
    Boundary state = new Boundary(STATE, 1, Configuration.of(List.of(SELF)));
    step(new RaftInput.Start(new Ballot(1, SELF), state, List.of(), STATE, false, null));
    step(new RaftInput.BallotSaved(new Ballot(TERM, SELF)));
    step(new RaftInput.LogDurable(STATE + 1, TERM));
    step(new RaftInput.Reconfigure("add", List.of(SELF, NEW), 0));
    step(new RaftInput.Received(NEW, new RaftMessage.Refused(TERM, STATE + 1, 0, 0)));
    step(new RaftInput.LogRead(NEW, 1, 0, List.of()));
  }

  private void passSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowNanos += Duration.ofSeconds(1).toNanos();
      var answer = new RaftMessage.HeartbeatAnswered(TERM, 1, new Abilities(1, 9, List.of()));
      step(new RaftInput.Received(NEW, answer));
      step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));
    }
  }

  private List<ErrorCode> failures() {
    return effects.stream()
        .filter(RaftEffect.Reconfigured.class::isInstance)
        .map(each -> ((RaftEffect.Reconfigured) each).refusal().code())
        .toList();
  }

  private void step(RaftInput input) {
    raft.step(nowNanos, input, effects::add);
  }
}
