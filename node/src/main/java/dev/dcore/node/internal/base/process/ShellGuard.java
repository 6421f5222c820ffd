package dev.dcore.node.internal.base.process;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;

/// The watchdog process that stops a [GuardedProcess] on Unix, implemented as a bash script.
///
/// The script signals the command, its descendants, and the process groups that they lead. If
/// `/proc` exists, it also finds orphaned descendants, by a unique id that they inherit in their
/// environment.
final class ShellGuard {
  /// The watchdog's script. `$1` is the guard's unique id, to which each command's id adds its
  /// number. `$2` is the time between SIGTERM and SIGKILL, in seconds, that applies if the JVM has
  /// died. `$3` is non-empty if `/proc` exists. [GuardedProcess] describes the standard input.
  ///
  /// The script gives up on a process that survives 100 SIGKILLs, such as a process of another
  /// user. It must work in bash 3.2, the version that macOS ships.
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM
      proc=$3 grace_over='' signalled='' kills=0 commands=1
      while read -r living && read -r instruction && [[ $instruction == detach ]]; do
        commands=$((commands + 1))
      done
      id=$1-$commands
      # A background job exits when the grace period is over: either the third line arrives, or the
      # input ends and the timeout elapses. The job is polled, because bash 5.2 loses a trap whose
      # signal arrives while it parses a command substitution.
      { read -r || sleep "$2"; } <&0 &
      timer=$!

      # Lists PID:PARENT:GROUP:STATE.
      processes() {
        if [[ $proc ]]; then
          for file in /proc/[0-9]*/stat; do
            read -r line <"$file" && set -- ${line##*) } && echo "${line%% *}:$2:$3:$1"
          done
        else
          ps -A -o pid= -o ppid= -o pgid= -o state= |
            while read -r a b c d; do echo "$a:$b:$c:$d"; done
        fi
      }

      # Sets $living to the pids to signal, and fails if there are none. Parents come before their
      # children, because a shell would run its next line if its child were killed first.
      find_living() {
        # Start from the pids found last time, and those with the id in their environment.
        known=" $living "
        for file in $([[ ! $proc ]] || grep -lsF "$id" /proc/[0-9]*/environ); do
          known+="${file//[!0-9]/} "
        done
        table=$(processes) living=' ' before=''
        # Add children and members of their process groups until the list stops growing.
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

      # Sends TERM in waves. A process that starts after a wave may be doing cleanup, so it gets
      # TERM only once that wave has exited. After the grace period, every process gets KILL.
      while ((kills < 100)) && find_living; do
        waiting=''
        for pid in $signalled; do [[ $living != *" $pid "* ]] || waiting=1; done
        if [[ $grace_over ]] || ! kill -0 $timer; then
          grace_over=1
          kill -KILL $living
          kills=$((kills + 1))
        elif [[ ! $waiting ]]; then
          signalled=$living
          kill -TERM $signalled
        fi
        sleep 0.05
      done
      [[ $grace_over ]] || kill -KILL $timer
      """;

  private ShellGuard() {}

  /// Returns a builder for the watchdog process.
  ///
  /// @param id the unique start of the markers in the commands' environments
  /// @param proc whether to read `/proc` instead of running `ps`
  static ProcessBuilder builder(String id, Duration orphanGrace, boolean proc) {
    String seconds = BigDecimal.valueOf(orphanGrace.toMillis(), 3).toPlainString();
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", SCRIPT, "dcore-guard", id, seconds, proc ? "1" : "");
    // Pass on only PATH, because variables such as BASH_ENV and SHELLOPTS would change what the
    // script does.
    builder.environment().keySet().retainAll(List.of("PATH"));
    return builder;
  }
}
