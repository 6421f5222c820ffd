# Sourced by ./dcore: calls Maven when a source has changed.

need_maven() {
  command -v mvn >/dev/null || fail "needs Maven to build: install it (package \`maven\`)"
}

# Maven inherits the lock, so that a build whose launcher was killed still excludes the next one.
run_maven() {
  # A build is over before C2 pays off. Maven's own libraries use Unsafe, of which the JDK warns.
  local jvm='-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m -XX:+UseSerialGC --sun-misc-unsafe-memory-access=allow'
  # Huge pages save a tenth of the processor time. Where the system has none, the flag causes a warning.
  if grep -qs '\[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
    jvm+=' -XX:+UseTransparentHugePages'
    # In MAVEN_OPTS, a property would not override that of pom.xml.
    set -- -Ddcore.test.hugePages=-XX:+UseTransparentHugePages "$@"
  fi
  MAVEN_OPTS="$jvm ${MAVEN_OPTS:-}" mvn -B -ntp -Dstyle.color=never -f "$root/pom.xml" "$@" </dev/null 2>&1
}

# maven_or_fail NAME COMMAND…: runs `run_maven` or `build` with its output in target/NAME.log, and shows
# only errors.
maven_or_fail() {
  local log=$logs/$1.log
  need_maven
  mkdir -p "$logs"
  "${@:2}" >"$log" && return
  show_errors "$log"
  fail "the $1 failed; all of its output is in ${log#"$PWD"/}"
}

# What the compiler and Maven complained of in the log $1, with paths relative to the root.
show_errors() {
  awk -v root="$root/" '
    /warnings found and -Werror specified|COMPILATION (ERROR|WARNING)|^\[ERROR\] *$/ { next }
    /re-run Maven|Re-run Maven|For more information about|^\[ERROR\] (-> )?\[Help [0-9]\]|After correcting the/ { next }
    /mvn <args>|mvn spotless:apply/ { next }
    # Maven repeats what the compiler said.
    /Failed to execute goal/ { repeated = /maven-compiler-plugin/ }
    repeated { next }
    /^\[INFO\]/ { inside = 0 }
    /^\[(ERROR|WARNING)\] .*\.java:/ { inside = 1 }
    /^\[ERROR\]/ || inside {
      sub(/^\[(ERROR|WARNING)\] */, "")
      gsub(/\033\[[0-9;]*m/, "")
      if ($0 == "") next
      while ((at = index($0, root)) > 0)
        $0 = substr($0, 1, at - 1) substr($0, at + length(root))
      if (/^ / || !seen[$0]++) print
    }' "$1" >&2
}

# One build at a time.
lock() {
  mkdir -p "$logs"
  if ! try_lock "$logs/lock"; then
    printf 'dcore: waiting for another build\n' >&2
    wait_for_lock "$logs/lock"
  fi
}

project_version() {
  sed -n '/<version>/{s/.*<version>\(.*\)<.*/\1/p;q;}' "$root/pom.xml"
}

# The directories of all modules, those in profiles too.
all_modules() {
  sed -n 's/.*<module>\(.*\)<.*/\1/p' "$root/pom.xml"
}

# is_whole cli|bench: whether a build has filled the module's jars in, and nothing has changed them since.
is_whole() {
  local target=$root/$1/target
  [[ -f $target/build-ended && -f $target/lib/dcore-$1.jar && ! -f $logs/building ]] \
    && [[ -z $(find "$target/lib" -newer "$target/build-ended" -print -quit) ]]
}

# is_built cli|bench: whether the module is whole, and no source has changed since its build began.
is_built() {
  local inputs=("$root/pom.xml" "$root/.mvn") module
  local modules=(kernel io node sim/{engine,scenarios} adapters etcd-server integrations/postgres cli)
  [[ $1 == cli ]] || modules+=(testbed bench)
  for module in "${modules[@]}"; do
    inputs+=("$root/$module/pom.xml" "$root/$module/src/main")
  done
  is_whole cli && is_whole "$1" \
    && [[ -z $(find "${inputs[@]}" -newer "$root/$1/target/build-began" -print -quit) ]]
}

# build ARGUMENT…: runs Maven to compile or package, under the caller's lock. Leaves the stamps that
# is_built reads in the modules that it has packaged.
#
# The file `building` exists while Maven runs, and stays if Maven is interrupted.
build() {
  local module target status=0
  [[ ! -f $logs/building ]] || discard_interrupted_build
  : >"$logs/building"
  run_maven "$@" || status=$?
  # Any other status is that of a signal.
  ((status <= 1)) || return "$status"
  for module in cli bench; do
    target=$root/$module/target
    # A resumed build takes the modules that it skips from Maven's repository.
    if [[ $status == 0 && " $* " != *' -rf'* && " $* " != *' --resume-from'* ]] \
      && [[ -f $target/lib/dcore-$module.jar && ! $target/lib -ot $logs/building ]]; then
      touch -r "$logs/building" "$target/build-began"
      touch "$target/build-ended"
    fi
  done
  rm -f "$logs/building"
  return "$status"
}

# Maven would take a half-written class or jar for an up-to-date one. So the modules that the
# interrupted build has written to are built again.
discard_interrupted_build() {
  local module output outputs
  for module in $(all_modules); do
    outputs=()
    for output in "$root/$module"/target/{classes,test-classes,generated-sources,protobuf-maven-plugin,maven-status,*.jar}; do
      [[ ! -e $output ]] || outputs+=("$output")
    done
    if ((${#outputs[@]} > 0)) && [[ -n $(find "${outputs[@]}" -newer "$logs/building" -print -quit) ]]; then
      rm -rf "${outputs[@]}"
    fi
  done
}

# ensure_built cli|bench: builds the module and what it needs, unless that is up to date.
ensure_built() {
  local profiles=()
  if [[ -n ${DCORE_NO_BUILD:-} ]]; then
    [[ -f $lib/dcore-cli.jar ]] || fail "is not built, and DCORE_NO_BUILD says not to: unset it"
    return
  fi
  is_built "$1" && return
  lock
  if ! is_built "$1"; then
    if [[ -d $root/cli/target/classes ]]; then echo 'building…'; else echo 'building (the first time this takes a few minutes)…'; fi >&2
    [[ $1 == cli ]] || profiles=(-Pbench)
    maven_or_fail build build package -Dquick --threads 2 ${profiles[@]+"${profiles[@]}"} -pl "$1" --also-make
  fi
  unlock "$logs/lock"
}
