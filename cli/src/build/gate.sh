# Sourced by ./dcore: runs the tests, shows what matters of Maven's output, and counts.

# From Maven's output, what a person wants to see go by.
show_gate() {
  local line
  while IFS= read -r line; do
    case $line in
      '[INFO] Building '*']' | '[INFO] Running '*) printf '%s\n' "${line#\[INFO\] }" ;;
      *'Tests run:'*' -- in '*) printf '  %s\n' "${line#*\] }" ;;
    esac
  done
}

# Sums up the XML reports of all modules: skipped and failed tests with their reasons, then counts.
summarize() {
  local reports=() report
  for report in "$root"/*/target/surefire-reports/TEST-*.xml \
    "$root"/*/target/failsafe-reports/TEST-*.xml; do
    [[ -f $report ]] && reports+=("$report")
  done
  if ((${#reports[@]} == 0)); then
    echo '0 passed, 0 failed, 0 skipped'
    return
  fi
  awk '
    function attribute(name,    at, rest) {
      at = index($0, " " name "=\"")
      if (at == 0) return ""
      rest = substr($0, at + length(name) + 3)
      return substr(rest, 1, index(rest, "\"") - 1)
    }
    function plain(text) {
      gsub(/&#10;.*|\n.*/, "", text)
      gsub(/&quot;/, "\"", text); gsub(/&apos;/, "\047", text)
      gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text); gsub(/&amp;/, "\\&", text)
      return text
    }
    BEGIN { RS = "<" }
    function add(kind, why) {
      why = "  " test ": " plain(why) "\n"
      if (kind == "skipped") skips = skips why; else failures = failures why
    }
    # Without a message, what follows as quoted text says more.
    wanted != "" {
      add(wanted, /^!\[CDATA\[/ ? substr($0, 9) : "no reason given")
      wanted = ""
    }
    /^!\[CDATA\[/ { quoted = 1 }
    quoted { if (index($0, "]]>")) quoted = 0; next }
    /^testsuite / {
      tests += attribute("tests")
      broken += attribute("failures") + attribute("errors")
      skipped += attribute("skipped")
    }
    /^testcase / { test = attribute("classname") "." plain(attribute("name")) }
    /^(skipped|failure|error)[ >\/]/ {
      wanted = /^skipped/ ? "skipped" : "broken"
      if (attribute("message") != "") { add(wanted, attribute("message")); wanted = "" }
    }
    END {
      if (skips != "") printf "\n!!! SKIPPED, so nothing is known of these:\n%s", skips
      if (failures != "") printf "\nFAILED:\n%s", failures
      printf "\n%d passed, %d failed, %d skipped\n", tests - broken - skipped, broken, skipped
    }' "${reports[@]}"
}

gate_check() {
  local options=(-Dspotless.check.skip=true -Ddcore.test.excludedTags=soak-only "$@")
  # Arguments for Maven may choose modules.
  if (($# == 0)); then
    gate check verify_side_by_side "${options[@]}"
  else
    gate check run_maven verify "${options[@]}"
  fi
}

# The tests of kernel and sim only compute, and the others wait for sockets and processes much of the
# time. So the first get the processor time that the others leave.
verify_side_by_side() {
  local computing=kernel,sim log=$logs/beside.log status=0
  run_maven test-compile -pl "$computing" "$@" || return
  # The pipe carries nothing: it runs both at once, and Ctrl-C would not reach a job in the background.
  {
    renice -n 19 -p "$(exec sh -c 'echo $PPID')" || true
    run_maven test -P side-by-side -pl "$computing" "$@"
  } >"$log" | run_maven verify -P side-by-side,other-tests "$@" || status=1
  cat "$log"
  return "$status"
}

gate_test() {
  # A module's tests need the modules below it, which are nowhere but here.
  case " $* " in
    *' -pl '* | *' -pl='* | *' --projects'*) set -- --also-make "$@" ;;
  esac
  gate test run_maven test -Ddcore.test.excludedTags=slow -Dsurefire.failIfNoSpecifiedTests=false "$@"
}

# The long forms of the tests that `check` runs short: ten times the seeds, and real agents that are
# killed, frozen and cut off for minutes, one test after the other. A test that has no short form is
# also tagged `soak-only`.
gate_soak() {
  gate soak run_maven verify -Dspotless.check.skip=true -Dgroups=soak -Dsurefire.failIfNoSpecifiedTests=false \
    -Dfailsafe.failIfNoSpecifiedTests=false -Ddcore.seeds.times=10 -Ddcore.history.seconds=300 -Ddcore.it.parallel=1 -Ddcore.agents=50 -Ddcore.split=60 -Ddcore.loss=120 -Ddcore.rotations=20 -Ddcore.damages=100 \
    -Ddcore.damages.stride=1 -Ddcore.kills=200 -Ddcore.chaos.runs=100 \
    -Ddcore.messages=34000 -Ddcore.page.members=1000 -Ddcore.mistakes.stride=1 \
    -Ddcore.servers=3 -Ddcore.lock.rounds=5000 -Ddcore.faults.rounds=10 "$@"
}

# gate NAME COMMAND…: lets the command run Maven, shows what matters, ends with the counts.
gate() {
  local name=$1 log=$logs/$1.log started=$logs/$1-started status=0 counts
  shift
  find_jdk
  need_maven
  lock
  SECONDS=0
  stamp_now "$started"
  rm -f "$root"/*/target/surefire-reports/*.xml "$root"/*/target/failsafe-reports/*.xml
  # A test that starts ./dcore gets what this build has packaged.
  export DCORE_NO_BUILD=1
  : >"$log"
  if [[ $name == check ]] && ! run_maven --fail-at-end spotless:check >"$log"; then
    show_errors "$log"
    echo 'dcore: to format: ./dcore fmt' >&2
    status=1
  else
    "$@" --fail-at-end | tee "$log" | show_gate || status=1
    ((status == 0)) || show_errors "$log"
  fi
  if [[ $name == check && $status == 0 && -f $lib/dcore-cli.jar ]]; then
    mv -f "$started" "$root/cli/target/built"
  fi
  counts=$(summarize)
  case ${counts##*$'\n'} in
    '0 passed, 0 failed,'*)
      # shellcheck disable=SC2016 # not an expansion
      ((status == 1)) || echo "dcore: $name ran no test" >&2
      status=1
      ;;
    *', 0 failed,'*) ;;
    *) status=1 ;;
  esac
  printf '\n%s %s after %d min %d s; all output is in %s\n' "$name" \
    "$( ((status == 0)) && echo passed || echo FAILED)" $((SECONDS / 60)) $((SECONDS % 60)) \
    "${log#"$PWD"/}"
  printf '%s\n' "$counts"
  return "$status"
}
