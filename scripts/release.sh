# Sourced by ./dcore: what leaves the checkout, libraries, their Javadoc and an archive.

# Puts the libraries into the local Maven repository, with sources and documentation.
release_install() {
  local version install=(install -Prelease --threads 2 -pl '!checks,!examples')
  version=$(project_version)
  find_jdk
  if [[ -n ${DCORE_NO_BUILD:-} ]]; then
    maven_or_fail installation run_maven "${install[@]}" -Pbuilt -DskipTests "$@"
  else
    lock
    printf 'installing dcore %s: this takes a few minutes\n' "$version" >&2
    maven_or_fail installation build "${install[@]}" -Dquick "$@"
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
  local libraries=(kernel io sim/{engine,scenarios} adapters node etcd-server integrations/{jackson,postgres,spring-boot-starter,vertx})
  modules=$(printf ',%s' "${libraries[@]}")
  with_maven
  printf 'building the Javadoc: this takes a few minutes\n' >&2
  maven_or_fail build build package dependency:build-classpath -Dquick -pl ".,cli$modules" --also-make \
    -DincludeScope=compile -Dmdep.outputFile="$listed"
  for module in "${libraries[@]}"; do
    paths+=:$root/$module/target/classes:$(<"$root/$module/$listed")
  done
  "$JAVA_HOME/bin/java" -cp "${paths#:}" "$root/testbed/src/main/java/dev/dcore/testbed/maven/ApiDocs.java" \
    "$logs/javadoc" "${libraries[@]/#/$root/}" || fail 'the Javadoc has errors'
  printf 'made the Javadoc: open %s\n' "${logs#"$PWD"/}/javadoc/index.html"
}

# Has Maven pack the command, its jars, the files to deploy it and the manual.
release_dist() {
  local argument file options=()
  for argument in "$@"; do
    case $argument in
      --runtime) options+=(-Ddcore.dist.runtime=true) ;;
      -D*) options+=("$argument") ;;
      *) usage_error "dist has no option '$argument'; see ./dcore help dist" ;;
    esac
  done
  find_jdk
  ensure_built cli
  [[ -n ${DCORE_NO_BUILD:-} ]] || lock
  maven_or_fail notices run_maven test-compile -Pbuilt,dist -pl cli --also-make ${options[@]+"${options[@]}"}
  maven_or_fail packing run_maven package -P 'dist,!with-cli' -pl dist ${options[@]+"${options[@]}"}
  sed -nE 's/.* Building (tar|zip): //p' "$logs/packing.log" | while IFS= read -r file; do
    printf 'made %s: unpack it anywhere, and run bin/dcore\n' "${file#"$PWD"/}"
  done
}
