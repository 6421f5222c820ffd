# Sourced by ./dcore: runs the programs in examples.

# Their names, each with the title of its page.
list_examples() {
  local page
  for page in "$root"/examples/*/README.md; do
    printf '%-10s %s\n' "$(basename "${page%/*}")" "$(sed -n '1s/^# //p' "$page")"
  done
}

# NAME [--data-dir DIR]: three agents with an application, until Ctrl-C. Without a directory its data
# is gone then.
run_application() {
  local data scratch=''
  case $#:${2:-} in
    1:) data=$(mktemp -d) scratch=$data ;;
    3:--data-dir) data=$3 ;;
    2:--data-dir=?*) data=${2#*=} ;;
    *) usage_error "the example $1 takes only --data-dir DIR, not '${*:2}'" ;;
  esac
  # The example would replace their applications, and stop them at its end.
  if [[ -f $data/cluster.json ]] && "$root/dcore" members --data-dir "$data" &>/dev/null; then
    fail "agents are running in $data: stop them with \`dcore down\`, or choose another --data-dir"
  fi
  # shellcheck disable=SC2064 # the directories of this call
  trap "trap - EXIT INT TERM
    DCORE_NO_BUILD=1 $(printf '%q ' "$root/dcore" down --data-dir "$data") >&2
    rm -rf ${scratch:+$(printf %q "$scratch")}; exit" EXIT INT TERM
  "$root/dcore" up --nodes 3 --detach --app "$root/examples/$1" --data-dir "$data" >/dev/null
  "$root/dcore" app list --data-dir "$data"
  printf '\nexamples/%s/README.md says what to try. Ctrl-C ends it. Other commands take --data-dir %s\n' "$1" "$data"
  while sleep 1; do :; done
}

# list, or NAME ARGUMENT…
run_example() {
  local name=${1:-list}
  if [[ $name == list ]]; then
    list_examples
  elif [[ -x $root/examples/$name/run ]]; then
    exec "$root/examples/$name/run" "${@:2}"
  elif [[ $name != */* && -f $root/examples/$name/README.md ]]; then
    run_application "$@"
  else
    fail "there is no example $name; there are:"$'\n'"$(list_examples)"
  fi
}
