# Sourced by gate.sh: looks for the programs that tests run, and installs them.

programs_table=$root/kernel/src/test/resources/dev/dcore/kernel/testing/programs.txt

conda_prefix=$logs/conda-forge
pinned=$logs/conda-forge-pinned

# Debian puts nft in sbin, which is only on root's PATH.
export PATH=$PATH:/usr/sbin:/sbin:$conda_prefix/bin:$pinned/bin

# find_missing_programs COMMAND: sets missing_programs, and for them missing_packages (Debian's) and
# missing_conda_packages, each to words with a space before them.
find_missing_programs() {
  local name program package only
  missing_programs='' missing_packages='' missing_conda_packages=''
  while read -r name program package only; do
    [[ $name != '#'* && ${only:-$1} == "$1" ]] || continue
    if [[ $program == /* ]]; then [[ -f $program ]]; else [[ -x $(type -P "$program") ]]; fi && continue
    missing_programs+=" $name"
    if [[ $package == conda-forge::* ]]; then
      missing_conda_packages+=" ${package#*::}"
    elif [[ "$missing_packages " != *" $package "* ]]; then
      missing_packages+=" $package"
    fi
  done <"$programs_table"
}

# The lines that install what is missing.
install_line() {
  if [[ -z $missing_packages ]]; then
    :
  elif command -v apt-get >/dev/null; then
    printf 'to install them: %sapt-get install%s\n' "$( ((EUID == 0)) || echo 'sudo ')" "$missing_packages"
  else
    printf 'to install them, find these Debian packages for your system:%s\n' "$missing_packages"
  fi
  [[ -z $missing_conda_packages ]] \
    || printf 'with micromamba on the PATH, --install takes these from conda-forge:%s\n' "$missing_conda_packages"
}

# Whether a test that lacks its program fails. The class `Programs` decides in the same way.
programs_are_required() {
  [[ ${CI:-} == [tT][rR][uU][eE] || -n ${DCORE_LEAVE_NOTHING_OUT:-} ]]
}

install_packages() {
  local sudo=()
  command -v apt-get >/dev/null || fail "--install needs apt-get: install these packages yourself: $*"
  if ((EUID != 0)); then
    command -v sudo >/dev/null || fail "--install needs root or sudo: as root, run apt-get install $*"
    sudo=(sudo)
  fi
  printf 'installing %s\n' "$*"
  mkdir -p "$logs"
  # Tests start servers of their own, and some need the usual ports. So a policy keeps the packages from
  # starting their services, unless the machine has a policy already.
  # shellcheck disable=SC2016 # for the other shell
  ${sudo[@]+"${sudo[@]}"} env DEBIAN_FRONTEND=noninteractive sh -c '
    if [ -d /run/systemd/system ] && [ "$(command -v apt-get)" = /usr/bin/apt-get ] && [ ! -e "$0" ]; then
      trap "rm -f $0" EXIT
      trap "exit 130" INT TERM
      printf "#!/bin/sh\nexit 101\n" >"$0" && chmod +x "$0"
    fi
    apt-get update -qq && apt-get install -y -qq --no-install-recommends "$@"' /usr/sbin/policy-rc.d "$@" \
    >>"$logs/apt.log" 2>&1 </dev/null \
    || fail "could not install $*: $(tail -n 1 "$logs/apt.log"); see ${logs#"$PWD"/}/apt.log"
}

# A package with a version gets its own prefix, and its commands get the version as a suffix. So
# openjdk=25.0.1 provides java-25.0.1, and never becomes the default java.
install_conda_packages() {
  local package file shared=()
  printf 'installing %s from conda-forge\n' "$*"
  mkdir -p "$pinned/bin"
  for package in "$@"; do
    if [[ $package == *=* ]]; then
      install_into "$pinned/${package/=/-}" "$package"
      for file in "$pinned/${package/=/-}"/bin/*; do
        ln -sf "$file" "$pinned/bin/${file##*/}-${package#*=}"
      done
    else
      shared+=("$package")
    fi
  done
  ((${#shared[@]} == 0)) || install_into "$conda_prefix" "${shared[@]}"
}

# install_into PREFIX PACKAGE…
install_into() {
  # `create` would remove what an earlier command has installed.
  local verb=create
  [[ ! -d $1/conda-meta ]] || verb=install
  micromamba "$verb" -y -p "$1" --override-channels -c conda-forge "${@:2}" >>"$logs/micromamba.log" 2>&1 </dev/null \
    || fail "could not install ${*:2}; see ${logs#"$PWD"/}/micromamba.log"
}

# install_programs COMMAND
install_programs() {
  find_missing_programs "$1"
  command -v mvn >/dev/null || missing_packages+=' maven'
  # shellcheck disable=SC2086 # several packages in one variable
  [[ -z $missing_packages ]] || install_packages $missing_packages
  if [[ -n $missing_conda_packages ]] && command -v micromamba >/dev/null; then
    # shellcheck disable=SC2086 # several packages in one variable
    install_conda_packages $missing_conda_packages
  fi
  # Where that package does not exist, find_jdk says later what else to do.
  (find_jdk) 2>/dev/null || (install_packages "openjdk-$jdk_min-jdk-headless") || true
  export DCORE_LEAVE_NOTHING_OUT=1
}
