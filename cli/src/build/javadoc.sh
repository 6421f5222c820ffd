#!/usr/bin/env bash
# javadoc.sh OUTPUT CLASS_PATH MODULE…
#
# Writes the Javadoc of these modules' API and extension points to the directory OUTPUT. Internal
# types are not passed to the doclet, and internal members have the tag @hidden. `./dcore javadoc`
# runs this for all libraries, and Maven's profile `install` for each library's own jar.
set -euo pipefail

output=$1
class_path=$2
shift 2

sources=()
while read -r file; do
  sources+=("$file")
  [[ ! -f ${file%/*}/package-info.java ]] || sources+=("${file%/*}/package-info.java")
done < <(grep -rlsxE --include='*.java' '@(Api|ExtensionPoint)' "${@/%//src/main/java}" | sort)

rm -rf "$output"
((${#sources[@]} > 0)) || exit 0

options=(-quiet -notimestamp --no-fonts -encoding UTF-8 -windowtitle distributed-core)
# Doclint's group `missing` would demand a tag for each parameter. ApiMarksTest checks the comments.
options+=('-Xdoclint:reference,syntax' -Werror)
if (($# > 1)); then
  options+=(
    -doctitle distributed-core -overview "${BASH_SOURCE[0]%/*}/overview.md"
    -group 'Members and clients' 'dev.dcore.node*'
    -group 'Simulator' 'dev.dcore.sim.*'
    -group 'Integrations' 'dev.dcore.etcd*:dev.dcore.jackson:dev.dcore.spring:dev.dcore.vertx'
    -group 'Locks, logs and HTTP' 'dev.dcore.io.*'
    -group 'Kernel' 'dev.dcore.kernel.*'
  )
fi
exec "$JAVA_HOME/bin/javadoc" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC "${options[@]}" \
  -d "$output" -classpath "$class_path" "${sources[@]}"
