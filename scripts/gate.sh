# Sourced by ./dcore: the commands test, check, soak and pictures.

# shellcheck source=scripts/programs.sh
source "$root/scripts/programs.sh"
# shellcheck source=scripts/summary.sh
source "$root/scripts/summary.sh"

# The phases of `check`, in the order in which they run.
phases='quick static computing real-time'

computing_tags='slow & !(static | real-time | soak-only)'

# Every file of this commit has passed the formatter and the linter. Any later commit that has passed
# `check static` may replace it, which shortens that phase.
lint_baseline=4fefaa426

# The product's scenarios start no process and have no limit on the real clock but JUnit's, so they
# pass however little of a core they get. `[^E]` leaves out EngineMutantsTest, which starts JVMs.
scenarios='aggregation|cluster|consensus|coordinators|crdt|delivery|founding|leaderless|pairs|product|program|queue|scale|searched|secrets|topic'
scenarios="%regex[dev/dcore/sim/(($scenarios)/|mutants/[^E]).*Test[.]class]"

parts_table=$root/scripts/soak-parts.txt

# ----------------------------------------------------------------------------------------- commands

gate_test() {
  missing_programs=''
  read_maven_arguments "$@"
  gate test phase_quick
}

gate_check() {
  local phase ordered=()
  read_arguments check phase "$phases" "$@"
  for phase in $phases; do
    [[ ${#named[@]} != 0 && " ${named[*]} " != *" $phase "* ]] || ordered+=("$phase")
  done
  # What the phases leave to the idle time of `real-time`.
  deferred=()
  [[ -n $chosen || " ${ordered[*]} " != *' real-time '* ]] || ! at_idle_priority true 2>/dev/null \
    || deferred=(build_releases)
  gate check check_phases "${ordered[@]}"
}

# The long forms of the tests with the tag `soak`, or with @Seeds. Each test knows its own size.
gate_soak() {
  local parts
  parts=$(awk '/^[a-z]/ { print $1 }' "$parts_table" | xargs)
  read_arguments soak part "$parts" "$@"
  [[ -z $chosen || ${#named[@]} == 0 ]] || usage_error 'name either a part or modules and tests for Maven, not both'
  options=("-Ddcore.seeds.fresh=$(fresh_seed)" -Ddcore.soak=true -Ddcore.seeds.times=10 "${options[@]}")
  # shellcheck disable=SC2086 # several parts in one variable
  if [[ -n $chosen ]]; then
    gate soak soak_parts chosen
  else
    gate soak soak_parts ${named[*]:-$parts}
  fi
}

# Redraws docs/images. The diagrams are golden files; the screenshots need the built command.
gate_pictures() {
  (($# == 0)) || usage_error 'pictures takes no arguments'
  gate_test -pl checks -Dtest=DiagramsTest,Screenshots -Ddcore.golden=rewrite
}

# ---------------------------------------------------------------------------------------- arguments

# read_maven_arguments ARGUMENT…: sets options to the arguments for Maven, and chosen if they choose
# modules or tests.
read_maven_arguments() {
  local words=" $* " choice=' (-rf|--resume-from|-D ?(test|it\.test|groups)=)'
  chosen=''
  options=(-Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false)
  # A module's tests need the modules below it, which are nowhere but here.
  if [[ $words == *' -pl'* || $words == *' --projects'* ]]; then
    chosen=yes
    options+=(--also-make)
  fi
  [[ ! $words =~ $choice ]] || chosen=yes
  # Any module or test can be chosen, also a benchmark's or one that reads all modules' classes.
  [[ -z $chosen ]] || options+=(-Pbench)
  options+=("$@")
}

# read_arguments COMMAND NOUN 'NAME…' ARGUMENT…: sets named to the arguments that name a phase or part,
# and reads the others as Maven's. Then looks for the programs that the command's tests need.
read_arguments() {
  local command=$1 noun=$2 names=$3 others=() argument word before=--install install=''
  shift 3
  named=()
  all_files=''
  for argument in "$@"; do
    word=$(printf %s "$argument" | tr '[:upper:]' '[:lower:]')
    if [[ $argument == --install ]]; then
      install=yes
    elif [[ $argument == --all ]]; then
      [[ $command == check ]] || usage_error "--all goes with check; $command runs all its parts unless you name one"
      all_files=yes
    elif [[ $argument == -* || ($before == -* && $before != --install && $before != --all && $before != *=* && " $names " != *" $word "*) ]]; then
      others+=("$argument")
    elif [[ " $names " == *" $word "* ]]; then
      named+=("$word")
    else
      usage_error "$command has no $noun '$argument'; its ${noun}s are ${names// /, }"
    fi
    before=$argument
  done
  [[ $OSTYPE == linux* ]] || fail "$command needs Linux: here, run \`./dcore test\`"
  read_maven_arguments ${others[@]+"${others[@]}"}
  [[ -z $install ]] || install_programs "$command"
  find_missing_programs "$command"
  [[ -n $missing_programs ]] || return 0
  if ! programs_are_required || [[ -z $missing_packages ]]; then
    printf 'not installed, so their tests are left out:%s\n%s\n' "$missing_programs" "$(install_line)"
  elif [[ -z $chosen ]]; then
    fail "this run may leave nothing out, but these are not installed:$missing_programs; $(install_line)"
  fi
}

# A positive number that changes with the commit and the day. Tests draw a part of their seeds from it.
fresh_seed() {
  local sum
  sum=$({ git -C "$root" rev-parse HEAD 2>/dev/null || true; date -u +%F; } | cksum)
  echo $((${sum%% *} + 1))
}

# ------------------------------------------------------------------------------------------- phases
# JUnit's tags assign each test to one phase.

# The first two phases stop the gate if they fail, since the others take much longer.
check_phases() {
  local phase status=0
  for phase in "$@"; do
    stage "phase $phase"
    [[ $phase == quick ]] || build_all || return
    "phase_${phase//-/_}" && continue
    [[ $phase != quick && $phase != static ]] || return
    status=1
  done
  return "$status"
}

# The README's test command. pom.xml selects its tests.
phase_quick() {
  local silent tags=()
  # In `check`, a test that is named runs only in its own phase.
  [[ $name == test || -z $chosen ]] || tags=("-Dgroups=$(sed -n 's/.*<groups>\(.*\)<.*/\1/p' "$root/pom.xml")")
  step quick build --threads 2 --fail-at-end verify ${tags[@]+"${tags[@]}"} || return
  silent=$(modules_without_reports)
  [[ -n $silent && -z $chosen && $OSTYPE == linux* ]] || return 0
  printf 'modules whose tests did not run:%s\n' "$silent"
  return 1
}

phase_static() {
  local changed='.*' names
  if names=$(changed_names); then changed=$(path_pattern <<<"$names"); fi
  if ((${#deferred[@]} > 0)); then
    deferred+=(lint)
    together check_format test_static
  else
    together lint together check_format test_static
  fi
}

test_static() {
  run_tests static 'static & !soak-only'
}

phase_computing() {
  local others=()
  if ((${#deferred[@]} > 0)); then
    deferred+=(test_scenarios)
    # The first pattern is Surefire's default.
    others=("-Dsurefire.excludes=**/*\$*,$scenarios")
  fi
  run_tests computing "$computing_tags" --threads 2 -Ddcore.test.forks=2 ${others[@]+"${others[@]}"}
}

phase_real_time() {
  make_caches && together run_deferred test_real_time
}

# One class at a time, since the product's own timeouts run on the same clock.
test_real_time() {
  run_tests real-time 'real-time & !(static | soak-only)' -Ddcore.test.classes=same_thread
}

# soak_parts PART…: as in `check`, what computes comes first, and then what runs on a real clock.
soak_parts() {
  local part status=0 classes
  build_all && make_caches || return
  for part in "$@"; do
    stage "part $part"
    classes=()
    [[ $part == chosen ]] || classes=("-Dtest=$(classes_of "$part" Test)" "-Dit.test=$(classes_of "$part" IT)")
    # These parts simulate a thousand nodes, or several large clusters at once, in one JVM.
    [[ $part != thousand && $part != scale && $part != overload ]] || classes+=(-Ddcore.test.heap=6g)
    test_step "$part" '(soak | dcore-seeds) & !real-time' ${classes[@]+"${classes[@]}"} || status=1
    test_step "$part-real-time" '(soak | dcore-seeds) & real-time' -Ddcore.test.classes=same_thread ${classes[@]+"${classes[@]}"} \
      || status=1
    has_reports "$part" "$part-real-time" || status=1
  done
  return "$status"
}

# classes_of PART SUFFIX: the classes of the part whose names end with SUFFIX, as Surefire's patterns.
classes_of() {
  awk -v part="$1" -v suffix="$2" '
    !/^[a-z]/ { next }
    {
      for (i = 2; i <= NF; i++) {
        if ($i ~ /\/$/) pattern = ($i == "/" ? "" : $i) "**/*" suffix
        else if ($i ~ suffix "$") pattern = $i
        else continue
        if ($1 == part) own = own ",dev/dcore/" pattern; else earlier = earlier ",!dev/dcore/" pattern
      }
    }
    # Without a pattern Surefire would run all.
    $1 == part { print (own == "" ? "none" : substr(own, 2) earlier); exit }' "$parts_table"
}

# ---------------------------------------------------------------------------------------- idle time
# Tests on a real clock leave about one core idle. Work that no delay can fail uses it.

run_deferred() {
  local work status=0
  # shellcheck disable=SC2317 # run_maven calls it
  mvn() { at_idle_priority mvn "$@"; }
  for work in ${deferred[@]+"${deferred[@]}"}; do
    "$work" || status=1
  done
  return "$status"
}

# at_idle_priority PROGRAM ARGUMENT…: runs the program only on cores that nothing else wants.
#
# Linux may first divide the time among sessions, and each agent has its own. So the program gets a
# session with the smallest share. Ctrl-C does not reach it there, but ends its parent.
at_idle_priority() {
  # shellcheck disable=SC2016 # for the other shell
  setsid --fork --wait setpriv --pdeathsig TERM sh -c \
    '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec chrt --idle 0 "$@"' idle "$@"
}

# Only saves time: a test builds a release that it does not find, and reports what fails.
build_releases() {
  at_idle_priority "$JAVA_HOME/bin/java" -cp "$root/checks/target/test-classes:$root/testbed/target/classes" \
    dev.dcore.checks.released.Release "$root" >"$steps/releases.log" 2>&1 </dev/null || true
}

# The other run of Maven visits the same modules, and deletes its temporary directory in each.
test_scenarios() {
  step idle run_maven --fail-never -Pbuilt -pl sim/scenarios --also-make test-compile surefire:test \
    "-Dgroups=$computing_tags" "-Dsurefire.includes=$scenarios" -Dsurefire.reportNameSuffix=idle \
    -DtempDir=surefire-idle -Ddcore.test.limit=30m && has_reports idle
}

# -------------------------------------------------------------------------------------------- steps

# together FUNCTION COMMAND…: runs both at once, each in a subshell, and fails if either does. Ctrl-C
# would not reach a job in the background, so they form a pipeline that carries nothing.
together() {
  { "$1" >&3 | "${@:2}"; } 3>&1
}

stage() {
  printf '%d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
}

# step NAME COMMAND ARGUMENT…: runs `run_maven` or `build` with a log of its own, and shows its errors.
step() {
  local log=$steps/$1.log
  # With --fail-never, only the output tells of a failure.
  "${@:2}" "${options[@]}" | tee "$log" | show_progress && ! grep -q '\[ERROR\] Failed to execute goal' "$log" \
    && all_classes_ended "$log" && return
  show_errors "$log"
  return 1
}

# all_classes_ended LOG: Surefire reports success if its JVM runs out of memory in a test class.
all_classes_ended() {
  awk '/\[INFO\] Running dev[.]dcore[.]/ { open[$NF] } /Tests run: .* -- in / { delete open[$NF] }
    END { for (class in open) { print class " began, but has no result"; status = 1 } exit status }' "$1"
}

# Shows each module whose tests begin, and each class that fails.
show_progress() {
  local line seen=' '
  while IFS= read -r line; do
    if [[ $line =~ ' Running dev.dcore.'([a-z]+) && $seen != *" ${BASH_REMATCH[1]} "* ]]; then
      seen+="${BASH_REMATCH[1]} "
      stage "  ${BASH_REMATCH[1]}"
    elif [[ $line == '[ERROR] Tests run:'*' -- in '* ]]; then
      stage "  FAILED: ${line##* -- in dev.dcore.}"
    fi
  done
}

# The Java files that differ from the baseline. Fails with --all, and in a clone without its history.
changed_names() {
  [[ -z $all_files ]] || return
  { git -C "$root" diff --name-only "$lint_baseline" -- && git -C "$root" ls-files --others --exclude-standard; } 2>/dev/null \
    | java_names
}

# Whole paths would exceed the size limit of an argument.
java_names() {
  sed -n 's|.*/\(.*\)\.java$|\1|p' | sort -u
}

path_pattern() {
  echo ".*/($(paste -s -d '|'))[.]java"
}

check_format() {
  step format run_maven -Pbench --fail-never spotless:check "-DspotlessFiles=$changed" && return
  echo 'dcore: to format: ./dcore fmt' >&2
  return 1
}

lint() {
  local unchanged=none names
  if names=$(changed_names); then
    unchanged=$(git -C "$root" ls-files | java_names | comm -23 - <(echo "$names") | path_pattern)
  else
    # Maven would skip the modules that an earlier run has checked in part.
    rm -rf "$root"/{,sim/,integrations/}*/target/lint
  fi
  # With the default initial heap, the compiler's growing trees cause one full collection after another.
  # Error Prone runs long enough for C2 to pay off.
  MAVEN_OPTS="-Xms2g -XX:TieredStopAtLevel=4 -XX:ReservedCodeCacheSize=400m ${MAVEN_OPTS:-}" step lint run_maven -Plint,bench --threads 2 --fail-at-end test-compile "-Ddcore.lint.skipped=$unchanged"
}

# Packages all modules with their tests, once for all phases or parts.
build_all() {
  [[ -f $steps/build.log ]] || step build build -Pbench --threads 2 --fail-at-end package -DskipTests
}

# Tests start hundreds of JVMs: with their start-up caches, as people do.
make_caches() {
  [[ ! -f $lib/dcore-cli.jar ]] || "$root/dcore" caches 9>&-
}

# test_step NAME TAGS ARGUMENT…: runs the tests with these tags on the last build, in all modules,
# whatever fails in one of them.
test_step() {
  # Failsafe would add to the verdict of an earlier step.
  rm -f "$root"/{,sim/,integrations/}*/target/failsafe-reports/failsafe-summary.xml
  step "$1" run_maven --fail-never -Pbuilt,bench test-compile surefire:test failsafe:integration-test failsafe:verify \
    "-Dgroups=$2" "-Dsurefire.reportNameSuffix=$1" "${@:3}"
}

# run_tests NAME TAGS ARGUMENT…: as test_step, and there must be a test.
run_tests() {
  test_step "$@" && has_reports "$1"
}

# has_reports NAME…: fails unless one of these steps has run a test. Each has at least one, whatever
# the machine lacks, unless the user has chosen the tests.
has_reports() {
  local name report
  [[ -z $chosen ]] || return 0
  for name in "$@"; do
    for report in "$root"/{,sim/,integrations/}*/target/*-reports/TEST-*-"$name".xml; do
      [[ ! -f $report ]] || return 0
    done
  done
  echo "dcore: $1 has no test" >&2
  return 1
}

# ------------------------------------------------------------------------------------------ verdict

# gate NAME COMMAND…: lets the command run its steps, and ends with the summary.
gate() {
  local name=$1 log=$logs/$1.log steps=$logs/$1-steps status=0 summary slowest=10
  shift
  find_jdk
  need_maven
  lock
  SECONDS=0
  rm -rf "$steps" "$log" "$root"/{,sim/,integrations/}*/target/{surefire,failsafe}-reports
  mkdir -p "$steps"
  # Maven handles Ctrl-C itself, so the shell would go on with the next step.
  trap 'exit 130' INT
  if [[ $name == test ]]; then
    slowest=0
    stage 'compiling and testing'
  fi
  "$@" || status=1
  cat "$steps"/*.log >"$log"
  summary=$(summarize "$slowest")
  printf '%s\n' "${summary%$'\n'*}"
  case ${summary##*$'\n'} in
    '0 passed, 0 failed,'*)
      ((status == 1)) || echo "dcore: $name ran no test" >&2
      status=1
      ;;
    *', 0 failed,'*) ;;
    *) status=1 ;;
  esac
  [[ -z $missing_programs ]] || printf 'not installed:%s\n%s\n' "$missing_programs" "$(install_line)"
  printf '%s %s after %d min %d s; all output is in %s\n%s\n' "$name" \
    "$( ((status == 0)) && echo passed || echo FAILED)" $((SECONDS / 60)) $((SECONDS % 60)) \
    "${log#"$PWD"/}" "${summary##*$'\n'}"
  return "$status"
}
