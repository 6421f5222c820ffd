# Sourced by ./dcore: calls Maven when a source has changed.

need_maven() {
  command -v mvn >/dev/null || fail "needs Maven to build: install it (package \`maven\`)"
}

# A caller can set maven_runner to a command that starts Maven.
run_maven() {
  # A build is over before C2 pays off. Maven's own libraries use Unsafe, of which the JDK warns.
  local jvm='-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m -XX:+UseSerialGC --sun-misc-unsafe-memory-access=allow'
  MAVEN_OPTS="$jvm ${MAVEN_OPTS:-}" \
    ${maven_runner[@]+"${maven_runner[@]}"} mvn -B -ntp -Dstyle.color=never -f "$root/pom.xml" "$@" </dev/null 2>&1 9>&-
}

# maven_or_fail NAME ARGUMENT…: runs Maven with its output in target/NAME.log, and shows only errors.
maven_or_fail() {
  local log=$logs/$1.log
  need_maven
  mkdir -p "$logs"
  run_maven "${@:2}" >"$log" && return
  show_errors "$log"
  fail "the $1 failed; all of its output is in ${log#"$PWD"/}"
}

# What the compiler and Maven complained of in the log $1, with paths relative to the root.
show_errors() {
  awk -v root="$root/" '
    /warnings found and -Werror specified|COMPILATION (ERROR|WARNING)|^\[ERROR\] *$/ { next }
    /re-run Maven|Re-run Maven|For more information about|\[Help 1\]|After correcting the/ { next }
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

# is_built cli|bench: whether no source has changed since the last build began, and no other run of
# Maven has replaced that build.
is_built() {
  local target=$root/$1/target inputs=("$root/pom.xml" "$root/.mvn") module
  local modules=(kernel io node sim adapters etcd-server cli)
  [[ $1 == cli ]] || modules+=(testbed bench)
  for module in "${modules[@]}"; do
    inputs+=("$root/$module/pom.xml" "$root/$module/src/main")
  done
  [[ -f $target/lib/dcore-$1.jar && ! $target/lib/dcore-$1.jar -nt $target/build-ended ]] \
    && [[ -z $(find "${inputs[@]}" -newer "$target/build-began" -print -quit) ]]
}

# stamped 'MODULE…' COMMAND…: runs a command that packages these modules, and leaves the stamps that
# is_built reads.
stamped() {
  local module
  : >"$logs/build-began"
  "${@:2}" || return
  for module in $1; do
    mkdir -p "$root/$module/target"
    touch -r "$logs/build-began" "$root/$module/target/build-began"
    touch "$root/$module/target/build-ended"
  done
}

# ensure_built cli|bench: builds the module and what it needs, unless that is up to date.
ensure_built() {
  if [[ -n ${DCORE_NO_BUILD:-} ]]; then
    [[ -f $lib/dcore-cli.jar ]] || fail "is not built, and DCORE_NO_BUILD says not to: unset it"
    return
  fi
  is_built "$1" && return
  lock
  if ! is_built "$1"; then
    if [[ -d $root/cli/target/quick ]]; then echo 'building…'; else echo 'building (the first time this takes a few minutes)…'; fi >&2
    stamped "cli $1" maven_or_fail build package -Dquick --threads 2 -pl "$1" --also-make
  fi
  unlock "$logs/lock"
}
