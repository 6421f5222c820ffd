package dev.dcore.sim.paths;

import dev.dcore.kernel.internal.membership.swim.SwimTrace;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that `sim/paths/ping.txt`, the trace of one probe through the code, matches a real run.
final class PingPathTest {
  private static final String PROBE = "TimerFired ProbePeriod";

  private static final CodePath PATH =
      new CodePath(
          "ping.txt",
          """
          # One probe: n1 asks n2 whether it lives, and n2 answers. From the simulator, two nodes, seed 1.
          #
          # Each line: virtual time since the probe began, node, and what happened there.
          """
              + CodePath.LEGEND
              + """
              #
              # On the way, to read along:
              #   the alarm             NodeRuntime.onWoken, TimerQueue.poll
              #   a period begins       Swim.onTimer, Prober.onPeriod, ProbeOrder.scheduled
              #   a message goes out    Membership.execute, FrameRouter.datagram, Frame.toDatagram
              #   a message comes in    NodeRuntime.onNetwork, FrameRouter.receiveDatagram, Frame.ofDatagram
              #   the peer answers      Swim.onReceived, View.onRumors, PingResponder.onPing
              #   the answer is taken   Swim.onReceived, View.onRumors, Prober.onAck
              #
              # PingPathTest regenerates this file and fails when it differs, or when it names a class or
              # method that is not there. To rewrite: ./dcore test -pl sim/scenarios -am -Ddcore.golden=rewrite
              """);

  /// Records from the probe's timer to the end of the step that handles the answer.
  private static final class Recorder implements Observer {
    private final List<String> lines = new ArrayList<>();
    private final Simulation simulation;
    private State state = State.WAITING;
    private long beganNanos;

    Recorder(Simulation simulation) {
      this.simulation = simulation;
    }

    private enum State {
      WAITING,
      ARMED,
      PROBING,
      ANSWERED,
      OVER
    }

    @Override
    public boolean wants(TraceEvent.Level level) {
      return true;
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (event instanceof RuntimeTrace.Stepped step) {
        if (state == State.ARMED && begins(process, step)) {
          state = State.PROBING;
          beganNanos = simulation.queue().nowNanos();
        } else if (state == State.ANSWERED) {
          state = State.OVER;
        }
      }
      if (state == State.PROBING || state == State.ANSWERED) {
        long nanos = simulation.queue().nowNanos() - beganNanos;
        lines.add(CodePath.line(nanos, process.name(), event));
      }
      if (state == State.PROBING && event instanceof SwimTrace.ProbeAnswered) {
        state = State.ANSWERED;
      }
    }

    private static boolean begins(SimProcess process, RuntimeTrace.Stepped step) {
      return process.name().equals("n1") && step.input().equals(PROBE);
    }
  }

  @Test
  void fileIsWhatHappens() throws IOException {
    PATH.assertIs(record());
  }

  @Test
  void fileNamesOnlyMethodsThatExist() throws IOException {
    PATH.assertNamesOnlyMethodsThatExist();
  }

  @Test
  void fileNamesOnlyInputsAndEffectsThatExist() throws IOException {
    PATH.assertNamesOnlyInputsAndEffectsThatExist();
  }

  private static List<String> record() {
    Simulation simulation = new Simulation(1, RunChoices.plain(), false);
    Recorder recorder = new Recorder(simulation);
    simulation.observe(recorder);
    for (String name : List.of("n1", "n2")) {
      simulation.add("path", name, List.of("n1")).start();
    }
    // Wait until the nodes know each other and have no gossip left to send.
    simulation.runFor(Duration.ofSeconds(5).toNanos());
    recorder.state = Recorder.State.ARMED;
    simulation.runFor(Duration.ofSeconds(3).toNanos());
    return recorder.lines;
  }
}
