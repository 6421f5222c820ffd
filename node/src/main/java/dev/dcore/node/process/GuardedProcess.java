package dev.dcore.node.process;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// A user's command that is stopped together with all that it has started, also when this program
/// is killed. Thread-safe.
///
/// The command is an ordinary child, in this program's process group, so it can use the terminal. A
/// second child, the guard, does the stopping. It reads these lines, and stops the command by
/// itself when they end early, which means that this program has died:
///
/// ```text
/// PID                the command has started
/// stop | detach      send TERM, and exit when all have ended | exit at once
/// kill               the time is over: send KILL
/// ```
///
/// The guard finds the command's descendants, the process groups that they lead and, on Linux, all
/// processes that have inherited its id in `DCORE_COMMANDS`, also when their parent has ended.
public final class GuardedProcess {
  private static final String IDS = "DCORE_COMMANDS";

  /// Variables that the launcher may set for this JVM. It says what they were.
  private static final List<String> OF_LAUNCHER =
      List.of("LC_ALL", "JAVA_HOME", "MALLOC_ARENA_MAX");

  /// Time between TERM and KILL for a command whose program has died: a lock outlasts its holder by
  /// longer.
  private static final Duration ORPHAN_GRACE = Duration.ofMillis(1_500);

  /// `$1` is the id, and `$2` the seconds that a command whose program has died gets to end. The
  /// guard gives up a process that survives 100 KILLs, such as another user's.
  private static final String GUARD =
      """
      trap '' HUP INT QUIT TERM
      id=$1 over='' asked='' kills=0
      read -r living
      read -r order
      [[ $order != detach ]] || exit
      trap 'over=1' USR1
      { read -r || sleep "$2"; kill -USR1 $$; } <&0 &
      timer=$!

      # Lists PID:PARENT:GROUP:STATE.
      processes() {
        if [[ -r /proc/self/stat ]]; then
          for file in /proc/[0-9]*/stat; do
            read -r line <"$file" && set -- ${line##*) } && echo "${line%% *}:$2:$3:$1"
          done
        else
          ps -A -o pid= -o ppid= -o pgid= -o state= |
            while read -r a b c d; do echo "$a:$b:$c:$d"; done
        fi
      }

      # Parents first: a shell whose child ends before it would run its next line.
      search() {
        known=" $living "
        for file in $(grep -lsF "$id" /proc/[0-9]*/environ); do known+="${file//[!0-9]/} "; done
        table=$(processes) living=' ' before=''
        while [[ $living != "$before" ]]; do
          before=$living
          for row in $table; do
            pid=${row%%:*} parent=${row#*:} group=${row#*:*:} parent=${parent%%:*}
            [[ $row != *:Z* && $living != *" $pid "* ]] || continue
            [[ $living != *" ${group%:*} "* ]] || known+="$pid "
            if [[ $living == *" $parent "* || ($known == *" $pid "* && $known != *" $parent "*) ]]
            then living+="$pid "; fi
          done
        done
        [[ $living != ' ' ]]
      }

      # A process that starts later may be cleaning up: it gets TERM when the earlier ones are gone.
      while ((kills < 100)) && search; do
        waiting=''
        for pid in $asked; do [[ $living != *" $pid "* ]] || waiting=1; done
        if [[ $over ]]; then
          kill -KILL $living
          kills=$((kills + 1))
        elif [[ ! $waiting ]]; then
          asked=$living
          kill -TERM $asked
        fi
        sleep 0.05
      done
      kill -KILL $timer
      """;

  private final Process process;
  private final Process guard;

  /// Whether the guard was told to stop or to detach. Guarded by this.
  private boolean ordered;

  private GuardedProcess(Process process, Process guard) {
    this.process = process;
    this.guard = guard;
  }

  /// A builder with the environment that the user gave this program.
  public static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    for (String name : OF_LAUNCHER) {
      switch (System.getProperty("dcore.given." + name)) {
        case null -> {}
        case "" -> builder.environment().remove(name);
        case String given -> builder.environment().put(name, given);
      }
    }
    return builder;
  }

  /// Starts the command. Call [#stop] or [#detach] when it has ended.
  ///
  /// @throws IOException when it cannot be run, or there is no `bash`
  public static GuardedProcess start(ProcessBuilder command) throws IOException {
    return start(command, ORPHAN_GRACE);
  }

  /// As [#start(ProcessBuilder)].
  ///
  /// @param orphanGrace between TERM and KILL when this program has died
  public static GuardedProcess start(ProcessBuilder command, Duration orphanGrace)
      throws IOException {
    String id = UUID.randomUUID().toString();
    Process guard = startGuard(id, BigDecimal.valueOf(orphanGrace.toMillis(), 3).toPlainString());
    try {
      command.environment().merge(IDS, id, (outer, own) -> outer + " " + own);
      GuardedProcess started = new GuardedProcess(command.start(), guard);
      started.tell(Long.toString(started.process.pid()));
      return started;
    } catch (IOException | RuntimeException e) {
      guard.destroyForcibly();
      throw e;
    }
  }

  private static Process startGuard(String id, String graceSeconds) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", GUARD, "dcore-guard", id, graceSeconds)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    // Variables such as BASH_ENV and SHELLOPTS would change what the script does.
    builder.environment().keySet().retainAll(List.of("PATH"));
    return builder.start();
  }

  /// The command's own process.
  public Process process() {
    return process;
  }

  /// Sends TERM to the command and all that it has started, and KILL after the grace period.
  /// Returns when they have ended, even if the caller is interrupted. A later call can shorten the
  /// period.
  ///
  /// @return the command's exit code
  public int stop(Duration grace) {
    order("stop");
    guard.onExit().completeOnTimeout(guard, grace.toNanos(), TimeUnit.NANOSECONDS).join();
    if (guard.isAlive()) {
      tell("kill");
    }
    guard.onExit().join();
    // The guard itself may have been killed. Unlike the process, its handle closes no output.
    boolean _ = process.toHandle().destroyForcibly();
    return process.onExit().join().exitValue();
  }

  /// Leaves alone what the command has left running. After [#stop] has begun, it waits for that.
  public void detach() {
    order("detach");
    guard.onExit().join();
  }

  private synchronized void order(String order) {
    if (!ordered) {
      ordered = true;
      tell(order);
    }
  }

  private synchronized void tell(String line) {
    try {
      OutputStream lines = guard.getOutputStream();
      lines.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
      lines.flush();
    } catch (IOException _) {
      // The guard has ended.
    }
  }
}
