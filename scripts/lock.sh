# Sourced by ./dcore: a lock that ends with its holder.

# Sets shell_id to the process id of this shell, also in a subshell of an old bash.
find_shell_id() {
  shell_id=${BASHPID:-$(exec sh -c 'echo $PPID')}
}

# try_lock FILE: takes the lock unless another process has it. It lasts until `unlock` or the end of
# this shell. Without flock, as on macOS and in Git Bash, it is a file with the holder's process id.
try_lock() {
  local holder shell_id
  true 2>/dev/null >>"$1" || fail "cannot write $1: check the owner and the rights of its directory"
  if command -v flock >/dev/null; then
    exec 9>"$1" && flock -n 9
    return
  fi
  find_shell_id
  if holder=$(cat "$1.pid" 2>/dev/null) && [[ -n $holder ]] && is_over "$holder"; then
    rm -f "$1.pid"
  fi
  [[ $holder == "$shell_id" ]] || (set -C && echo "$shell_id" >"$1.pid") 2>/dev/null
}

# wait_for_lock FILE
wait_for_lock() {
  until try_lock "$1"; do sleep 0.2; done
}

# unlock FILE
unlock() {
  exec 9>&-
  rm -f "$1.pid"
}
