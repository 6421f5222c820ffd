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

# Makes an archive with the command, its jars, the files to deploy it and the manual.
release_dist() {
  local name folder
  find_jdk
  read_all_flags
  if [[ -z ${DCORE_NO_BUILD:-} ]] && { needs_packaging || [[ -f $changed_jar ]] || ! cli_is_built; }; then
    lock
    package cli
    unlock "$logs/lock"
  fi
  name=dcore-$(project_version)
  folder=$root/target/$name
  rm -rf "$folder"
  mkdir -p "$folder"/{bin,lib}
  cp "$root/cli/src/dist/bin/dcore" "$folder/bin"
  cp -R "$root/deploy" "$folder"
  # Where releases up to 0.3 have the unit.
  mkdir "$folder/systemd"
  cp "$root/deploy/systemd/dcore.service" "$folder/systemd"
  cp "$lib"/*.jar "$flag_files"/*.flags "$folder/lib"
  cp "$root/LICENSE" "$folder"
  copy_manual "$folder"
  # Root restores the owner that an archive records.
  local owner=(--owner=0 --group=0)
  [[ $(tar --version) == *GNU* ]] || owner=(--uid 0 --gid 0)
  tar -C "$root/target" "${owner[@]}" --numeric-owner -czf "$folder.tar.gz" "$name"
  rm -rf "$folder"
  printf 'made %s: unpack it anywhere, and run %s/bin/dcore with a JDK %s\n' \
    "${folder#"$PWD"/}.tar.gz" "$name" "$jdk_min"
}

# Copies the manual to the folder $1. The archive has no sources, so links to them become plain text.
# Links to `deploy` stay.
copy_manual() {
  local page
  mkdir -p "$1/docs"
  cp -R "$root/docs/images" "$1/docs"
  for page in "$root"/docs/*.md; do
    sed -E -e 's/\(\.\.\/deploy/(.\/..\/deploy/g' -e 's/\[([^][]+)\]\(\.\.\/[^)]*\)/\1/g' "$page" \
      >"$1/docs/${page##*/}"
  done
  cat >"$1/README.md" <<'END'
# distributed-core

Requires JDK 25 or later. To start a cluster:

```
bin/dcore up --detach
bin/dcore kv put greeting hello
bin/dcore help
```

The manual is in `docs`; where it says `./dcore`, use `bin/dcore`. Start with [the tutorial](docs/tutorial.md), then read how to [deploy a cluster](docs/deploy.md) or [write a program](docs/embedding.md). To run a program, use `java -cp 'lib/*' Program.java`.

The commands `check`, `test`, `soak`, `example`, `fmt`, `pictures`, `install`, `javadoc`, `dist`, `bench` and `jdk` exist only in the source checkout.

`bin/dcore` keeps start-up caches in `cache`, which you can delete.
END
}
