# Sourced by ./dcore: what leaves the checkout, libraries, their Javadoc and an archive.

libraries=(kernel io sim adapters node etcd-server integrations/jackson integrations/spring-boot-starter integrations/vertx)

# Puts the libraries into the local Maven repository, with sources and documentation.
release_install() {
  local version modules
  version=$(project_version)
  modules=$(printf ',%s' "${libraries[@]}")
  find_jdk
  need_maven
  if [[ -n ${DCORE_NO_BUILD:-} ]]; then
    set -- -Dmaven.main.skip=true "$@"
  else
    lock
    printf 'installing dcore %s: this takes one to five minutes\n' "$version" >&2
  fi
  if ! run_maven install -Pinstall -pl ".,bom$modules" -Dmaven.test.skip=true \
    -Dspotless.check.skip=true "$@" >"$logs/install.log"; then
    show_errors "$logs/install.log"
    fail "nothing is installed; all output is in ${logs#"$PWD"/}/install.log"
  fi
  cat <<END
dcore $version is in the local Maven repository. To use it, paste into a pom.xml:

<dependency>
  <groupId>dev.dcore</groupId>
  <artifactId>dcore-node</artifactId>
  <version>$version</version>
</dependency>

or, where several of its libraries are used, once for their versions:

<dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>dev.dcore</groupId>
      <artifactId>dcore-bom</artifactId>
      <version>$version</version>
      <type>pom</type>
      <scope>import</scope>
    </dependency>
  </dependencies>
</dependencyManagement>
END
}

# Builds one site for the API of all libraries.
release_javadoc() {
  local module modules paths='' listed=target/javadoc.classpath
  modules=$(printf ',%s' "${libraries[@]}")
  with_maven
  printf 'building the Javadoc: this takes one to five minutes\n' >&2
  if ! run_maven package dependency:build-classpath -pl ".$modules" -Dmaven.test.skip=true \
    -DincludeScope=compile -Dmdep.outputFile="$listed" >"$logs/javadoc.log"; then
    show_errors "$logs/javadoc.log"
    fail "the build failed; all of its output is in ${logs#"$PWD"/}/javadoc.log"
  fi
  for module in "${libraries[@]}"; do
    paths+=:$root/$module/target/classes:$(<"$root/$module/$listed")
  done
  "$root/cli/src/build/javadoc.sh" "$logs/javadoc" "${paths#:}" "${libraries[@]/#/$root/}" \
    || fail 'the Javadoc has errors'
  printf 'made the Javadoc: open %s\n' "${logs#"$PWD"/}/javadoc/index.html"
}

# Has Maven pack the command, its jars, the files to deploy it and the manual.
release_dist() {
  local argument file options=() log=$logs/dist.log
  for argument in "$@"; do
    case $argument in
      --runtime) options+=(-Ddcore.dist.runtime=true) ;;
      -D*) options+=("$argument") ;;
      *) usage_error "dist has no option '$argument'; see ./dcore help dist" ;;
    esac
  done
  find_jdk
  need_maven
  mkdir -p "$logs"
  if [[ -z ${DCORE_NO_BUILD:-} ]]; then
    lock
    if needs_packaging || [[ -f $changed_jar ]] || ! cli_is_built; then package cli; fi
  fi
  if ! run_maven package -P 'dist,!with-cli' -pl dist ${options[@]+"${options[@]}"} >"$log"; then
    show_errors "$log"
    fail "no archive was made; all output is in ${log#"$PWD"/}"
  fi
  sed -nE 's/.* Building (tar|zip): //p' "$log" | while IFS= read -r file; do
    printf 'made %s: unpack it anywhere, and run bin/dcore\n' "${file#"$PWD"/}"
  done
}
