# Sourced by gate.sh: chooses which of the most expensive scenarios run.

turns_table=$root/checks/src/gate/turns.txt

# Sets scenarios to the choice in words, and puts the option that makes it before the others.
choose_turns() {
  local turns turn excluded=soak-only
  if [[ -n $all_turns ]]; then
    scenarios='all turns'
  else
    read -ra turns <<<"$(likeliest_turns | xargs)"
    scenarios=${turns[$(($(fresh_seed turn) % ${#turns[@]}))]}
    excluded+=,all-only
    for turn in $(awk '/^turn-/ { print $1 }' "$turns_table"); do
      [[ $turn == "$scenarios" ]] || excluded+=,$turn
    done
  fi
  options=("-Ddcore.test.excludedTags=$excluded" "${options[@]}")
}

# The turns that the most changed files concern; all of them if no file concerns any.
likeliest_turns() {
  local file
  changed_files | while IFS= read -r file; do
    printf '%s %s\n' "$file" "$(grep -soh 'Tag("turn-[0-9]*")' "$root/$file" | xargs)"
  done | awk '
    NR == FNR { if (/^turn-/) rows[++count] = $0; next }
    {
      for (row = 1; row <= count; row++) {
        parts = split(rows[row], part, " ")
        for (i = 1; i <= parts && !index($0, part[i]); i++) {}
        if (i <= parts && ++files[row] > most) most = files[row]
      }
    }
    END {
      for (row = 1; row <= count; row++) {
        split(rows[row], part, " ")
        if (files[row] + 0 == most + 0) print part[1]
      }
    }' "$turns_table" -
}

# The files that differ from the upstream branch, committed or not; else those of the last commit.
changed_files() {
  local base files
  base=$(git -C "$root" merge-base HEAD '@{upstream}' 2>/dev/null) || base=HEAD
  files=$({ git -C "$root" diff --name-only "$base" && git -C "$root" ls-files --others --exclude-standard; } 2>/dev/null) || true
  [[ -n $files ]] || files=$(git -C "$root" diff --name-only HEAD^ HEAD 2>/dev/null) || true
  printf '%s\n' "$files"
}

# Says what a check leaves to other runs.
print_sample() {
  if [[ -n $all_turns ]]; then
    echo 'this check has all turns, but samples mutants, seeds and pages; ./dcore soak runs them all'
  else
    echo "this check has only $scenarios of the expensive scenarios; ./dcore check --all has all turns"
  fi
}
