# Sourced by ./dcore: the commands check, test, soak and pictures.

# shellcheck source=checks/src/gate/parts.sh
source "$root/checks/src/gate/parts.sh"
# shellcheck source=checks/src/gate/programs.sh
source "$root/checks/src/gate/programs.sh"
# shellcheck source=checks/src/gate/summary.sh
source "$root/checks/src/gate/summary.sh"
# shellcheck source=checks/src/gate/turns.sh
source "$root/checks/src/gate/turns.sh"

# ----------------------------------------------------------------------------------------- commands

gate_check() {
  [[ ${1:--} == -* ]] || usage_error "check takes only --all, --install and options for Maven, not '$1'"
  read_arguments check "$@"
  options=(-Dspotless.check.skip=true
    "-Ddcore.seeds.fresh=$(fresh_seed '')" ${given_options[@]+"${given_options[@]}"})
  # More scenarios of all turns at once would starve their servers.
  [[ -z $all_turns ]] || options=(-Ddcore.it.parallel=2 "${options[@]}")
  [[ -z $chosen ]] || all_turns=yes
  choose_turns
  if [[ -n $chosen ]]; then
    gate check check_chosen
  else
    gate check check_all
  fi
}

gate_test() {
  # A module's tests need the modules below it, which are nowhere but here.
  case " $* " in
    *' -pl '* | *' -pl='* | *' --projects'*) set -- --also-make "$@" ;;
  esac
  chosen=yes missing_programs=''
  options=('-Ddcore.test.excludedTags=slow,soak-only' -Dsurefire.failIfNoSpecifiedTests=false "$@")
  # As in the gate, modules see each other's jars. Maven recompiles all if it gets directories instead.
  gate test test_chosen package
}

# Redraws docs/images. The diagrams and plots are golden files; the screenshots need the built command.
gate_pictures() {
  (($# == 0)) || usage_error 'pictures takes no arguments'
  gate_test -pl bench,checks -Dtest=BenchmarksPageTest,DiagramsTest,Screenshots -Ddcore.golden=rewrite
}

# The long forms of the tests with the tag `soak`. Each test knows its own size.
gate_soak() {
  local parts=() others=() all argument word before=--install
  all=$(parts_of soak | xargs)
  for argument in "$@"; do
    word=$(printf %s "$argument" | tr '[:upper:]' '[:lower:]')
    if [[ " $all " == *" $word "* ]]; then
      parts+=("$word")
    elif [[ $argument != -* && ($before == --install || $before != -* || $before == *=*) ]]; then
      usage_error "soak has no part '$argument'; its parts are ${all// /, }"
    else
      others+=("$argument")
    fi
    before=$argument
  done
  read_arguments soak ${others[@]+"${others[@]}"}
  [[ -z $chosen || ${#parts[@]} == 0 ]] || usage_error 'name either a part or modules and tests for Maven, not both'
  options=(-Dspotless.check.skip=true "-Ddcore.seeds.fresh=$(fresh_seed "$(date -u +%F)")"
    -Dgroups=soak -Ddcore.test.excludedTags= -Ddcore.soak=true -Ddcore.seeds.times=10
    -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
    ${given_options[@]+"${given_options[@]}"})
  if [[ -n $chosen ]]; then
    gate soak test_chosen verify
  else
    ((${#parts[@]} > 0)) || read -ra parts <<<"$all"
    gate soak soak_parts "${parts[@]}"
  fi
}

install='' all_turns=''

# read_arguments COMMAND ARGUMENT…: sets given_options to the arguments for Maven, and chosen if they
# choose modules or tests. Then looks for the programs that the command's tests need.
read_arguments() {
  local command=$1 argument
  shift
  [[ $OSTYPE == linux* ]] || fail "$command needs Linux: here, run \`mvn verify\` or \`./dcore test\`"
  chosen='' given_options=()
  for argument in "$@"; do
    case $argument in
      --install) install=yes && continue ;;
      --all)
        [[ $command == check ]] || usage_error "--all goes with check; $command runs all turns anyway"
        all_turns=yes && continue
        ;;
      -pl* | --projects* | -rf* | --resume-from* | -Dtest=* | -Dit.test=*) chosen=yes ;;
    esac
    given_options+=("$argument")
  done
  [[ -z $install ]] || install_programs "$command"
  find_missing_programs "$command"
  [[ -n $missing_programs ]] || return 0
  if ! programs_are_required || [[ -z $missing_packages ]]; then
    printf 'not installed, so their tests are left out:%s\n%s\n' "$missing_programs" "$(install_line)"
  elif [[ -z $chosen ]]; then
    fail "this run may leave nothing out, but these are not installed:$missing_programs; $(install_line)"
  fi
}

# A positive number that the commit and the text $1 decide. Tests draw a part of their seeds from it.
fresh_seed() {
  local sum
  sum=$({ git -C "$root" rev-parse HEAD 2>/dev/null || true; printf %s "$1"; } | cksum)
  echo $((${sum%% *} + 1))
}

# -------------------------------------------------------------------------------------------- steps
# Each writes Maven's output to a log of its own, so that steps can run at once. They do so in a
# pipeline that carries nothing, since Ctrl-C would not reach a job in the background.

# Most modules depend on the one before, so the build leaves a core idle. It therefore has three
# steps, and the tests of each begin while the next one compiles.
check_all() {
  stage 'format, compile with Error Prone and NullAway, and test each module that is built'
  check_format >&3 | build kernel -pl kernel || return
  test_at_low_priority kernel -pl kernel >&3 | check_above_kernel
}

check_above_kernel() {
  trap 'exit 130' INT
  build libraries -pl sim,etcd-server --also-make || return
  test_part check node -pl node --also-make >&3 \
    | test_at_low_priority simulated -pl sim --also-make >&3 | check_above_simulator
}

check_above_simulator() {
  trap 'exit 130' INT
  build_all || return
  stage 'structure, links and released API'
  make_caches >&3 | test_part check static || return
  stage "the other tests, with the scenarios of $scenarios"
  test_part check libraries >&3 | test_part check product
}

# test_at_low_priority PART ARGUMENT…: call it in a subshell, since it lowers its shell's priority.
# A test may then get only a sixteenth of a core, which its limit allows for.
test_at_low_priority() {
  find_shell_id
  renice -n 5 -p "$shell_id" >/dev/null || true
  test_part check "$@" -Ddcore.test.limit=40m
}

check_chosen() {
  check_format && test_chosen verify
}

soak_parts() {
  local part status=0
  stage 'compile'
  build_all && make_caches || return
  for part in "$@"; do
    stage "part $part"
    test_part soak "$part" || status=1
  done
  return "$status"
}

stage() {
  printf '%d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
}

# step NAME ARGUMENT…: runs Maven, shows each class that ends, and then the errors.
step() {
  local log=$steps/$1.log
  shift
  # With --fail-never, only the output tells of a failure.
  run_maven "$@" | tee "$log" | show_classes && ! grep -q '\[ERROR\] Failed to execute goal' "$log" && return
  show_errors "$log"
  return 1
}

show_classes() {
  local line
  while IFS= read -r line; do
    [[ $line != *'Tests run:'*' -- in '* ]] || printf '  %s\n' "${line#*\] }"
  done
}

check_format() {
  step format --fail-never spotless:check && return
  echo 'dcore: to format: ./dcore fmt' >&2
  return 1
}

# build NAME ARGUMENT…
build() {
  # With the default initial heap, the compiler's growing trees cause one full collection after another.
  MAVEN_OPTS="-Xms2g ${MAVEN_OPTS:-}" step "build-$1" --threads 2 --fail-at-end package -DskipTests "${@:2}" "${options[@]}"
}

build_all() {
  stamped 'cli bench' build all
}

# Tests start hundreds of JVMs: with their start-up caches, as people do.
make_caches() {
  "$root/dcore" caches 9>&-
}

# test_part COMMAND PART ARGUMENT…: runs its tests in all modules, whatever fails in one of them.
test_part() {
  local maven_runner=(bash "$root/checks/src/gate/session.sh")
  step "$2" --fail-never -P built test-compile failsafe:integration-test surefire:test failsafe:verify \
    "-Ddcore.test.part=$2" "-Dtest=$(classes_of "$1" "$2" Test)" "-Dit.test=$(classes_of "$1" "$2" IT)" \
    -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false "${@:3}" "${options[@]}" || return
  # Any part has at least one report, whatever the machine lacks.
  grep -qs "name=\"dcore.test.part\" value=\"$2\"" "$root"/{,integrations/}*/target/*-reports/TEST-*.xml && return
  echo "dcore: the part $2 has no test" >&2
  return 1
}

# test_chosen PHASE: one ordinary run of Maven.
test_chosen() {
  step tests --fail-at-end "$1" "${options[@]}"
}

# ------------------------------------------------------------------------------------------ verdict

# gate NAME COMMAND…: lets the command run its steps, and ends with the summary.
gate() {
  local name=$1 log=$logs/$1.log steps=$logs/$1-steps status=0 summary silent=''
  shift
  find_jdk
  need_maven
  lock
  SECONDS=0
  rm -rf "$steps" "$log" "$root"/{,integrations/}*/target/{surefire,failsafe}-reports
  mkdir -p "$steps"
  # Maven handles Ctrl-C itself, so the shell would go on with the next step.
  trap 'exit 130' INT
  "$@" 3>&1 || status=1
  cat "$steps"/*.log >"$log"
  summary=$(summarize)
  printf '%s\n' "${summary%$'\n'*}"
  case ${summary##*$'\n'} in
    '0 passed, 0 failed,'*)
      ((status == 1)) || echo "dcore: $name ran no test" >&2
      status=1
      ;;
    *', 0 failed,'*) ;;
    *) status=1 ;;
  esac
  [[ $name != check ]] || silent=$(modules_without_reports)
  if [[ -n $silent ]]; then
    printf 'modules whose tests did not run:%s\n' "$silent"
    [[ -n $chosen ]] || status=1
  fi
  [[ $name != check || -n $chosen ]] || print_sample
  [[ -z $missing_programs ]] || printf 'not installed:%s\n%s\n' "$missing_programs" "$(install_line)"
  printf '%s %s after %d min %d s; all output is in %s\n%s\n' "$name" \
    "$( ((status == 0)) && echo passed || echo FAILED)" $((SECONDS / 60)) $((SECONDS % 60)) \
    "${log#"$PWD"/}" "${summary##*$'\n'}"
  return "$status"
}
