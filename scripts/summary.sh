# Sourced by gate.sh: sums up the XML reports of the tests.

# The modules of a plain build that have tests, but no report.
modules_without_reports() {
  local module
  for module in $(all_modules); do
    [[ $module == bench || ! -d $root/$module/src/test ]] || compgen -G "$root/$module/target/*-reports/TEST-*.xml" >/dev/null \
      || printf ' %s' "$module"
  done
}

# summarize COUNT: prints so many of the slowest classes, and the skipped and failed tests with their
# reasons. The last line has the counts.
summarize() {
  local reports=(/dev/null) report
  for report in "$root"/{,sim/,integrations/}*/target/*-reports/TEST-*.xml; do
    [[ ! -f $report ]] || reports+=("$report")
  done
  LC_ALL=C awk -v ranks="$1" '
    function attribute(name,    at, rest) {
      at = index($0, " " name "=\"")
      if (at == 0) return ""
      rest = substr($0, at + length(name) + 3)
      return substr(rest, 1, index(rest, "\"") - 1)
    }
    function plain(text) {
      gsub(/&#10;.*|\n.*|\]\]>.*/, "", text)
      gsub(/&quot;/, "\"", text); gsub(/&apos;/, "\047", text)
      gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text); gsub(/&amp;/, "\\&", text)
      return text
    }
    function short(name) {
      sub(/^dev\.dcore\./, "", name)
      # Surefire appends the phase or part.
      sub(/\([a-z-]*\)$/, "", name)
      return name
    }
    # Skipped tests are counted by reason and class: a missing program skips hundreds.
    function add(kind, why) {
      # What a failed command printed last is its error.
      if (kind == "broken" && match(why, /&#10;dcore: /)) why = plain(why) " " substr(why, RSTART + 5)
      why = plain(why)
      if (kind == "broken") { failures = failures "  " class "." test ": " why "\n"; return }
      sub(/^org\.opentest4j\.TestAbortedException: (Assumption failed: )?/, "", why)
      if (!(why in classes)) reasons[++reasonCount] = why
      if (!((why, class) in skips)) classes[why] = classes[why] " " class
      skips[why, class]++
    }
    function printSlowest(    rank, name, slowest) {
      for (rank = 1; rank <= ranks; rank++) {
        slowest = ""
        for (name in seconds) if (slowest == "" || seconds[name] > seconds[slowest]) slowest = name
        if (slowest == "") return
        if (rank == 1) print "\nThe slowest classes:"
        printf "  %4.0f s  %s\n", seconds[slowest], slowest
        delete seconds[slowest]
      }
    }
    function printSkipped(    i, j, names, count) {
      if (reasonCount > 0) print "\nLEFT OUT, so nothing is known of these:"
      for (i = 1; i <= reasonCount; i++) {
        printf "  %s:\n", reasons[i]
        count = split(classes[reasons[i]], names, " ")
        for (j = 1; j <= count; j++) printf "    %s (%d)\n", names[j], skips[reasons[i], names[j]]
      }
    }
    BEGIN { RS = "<" }
    # Without a message, what follows as quoted text says more.
    wanted != "" {
      add(wanted, /^!\[CDATA\[/ ? substr($0, 9) : "no reason given")
      wanted = ""
    }
    /^!\[CDATA\[/ { quoted = 1 }
    quoted { if (index($0, "]]>")) quoted = 0; next }
    /^testsuite / { seconds[short(attribute("name"))] += attribute("time") }
    /^testcase / { class = short(attribute("classname")); test = plain(attribute("name")); tests++ }
    /^(skipped|failure|error)[ >\/]/ {
      if (/^skipped/) { wanted = "skipped"; skipped++ } else { wanted = "broken"; broken++ }
      if (attribute("message") != "") { add(wanted, attribute("message")); wanted = "" }
    }
    END {
      printSlowest()
      printSkipped()
      if (failures != "") printf "\nFAILED:\n%s", failures
      printf "\n%d passed, %d failed, %d skipped\n", tests - broken - skipped, broken, skipped
    }' "${reports[@]}"
}
