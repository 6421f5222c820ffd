# Sourced by gate.sh: reads parts.txt.

parts_table=$root/checks/src/gate/parts.txt

# parts_of COMMAND
parts_of() {
  awk -v command="$1" '$1 == command { print $2 }' "$parts_table"
}

# classes_of COMMAND PART SUFFIX: the classes of the part whose names end with SUFFIX, as Surefire's
# patterns.
classes_of() {
  awk -v command="$1" -v part="$2" -v suffix="$3" '
    $1 != command { next }
    {
      for (i = 3; i <= NF; i++) {
        if ($i ~ /\/$/) pattern = ($i == "/" ? "" : $i) "**/*" suffix
        else if ($i ~ suffix "$") pattern = $i
        else continue
        if ($2 == part) own = own ",dev/dcore/" pattern; else earlier = earlier ",!dev/dcore/" pattern
      }
    }
    # Without a pattern Surefire would run all.
    $2 == part { print (own == "" ? "none" : substr(own, 2) earlier); exit }' "$parts_table"
}
