# Functions for measuring and comparing. The scripts that source this file define fail(), $jdk and $work.

# find_peers LANGUAGE PROGRAM...: sets $peers, unless --peers did, and builds the peers if a program is missing.
find_peers() {
  local built=$PWD/bench/peers/bin/$1 program
  peers=${peers:-$built}
  for program in "${@:2}"; do
    if [[ ! -x $peers/$program && $peers == "$built" ]]; then
      bench/peers/build "$1" >&2 || fail "cannot build the $1 peers; bench/peers/README.md lists the requirements"
    fi
    [[ -x $peers/$program ]] || fail "$peers/$program not found; omit --peers to use bench/peers"
  done
}

# check_jobs JOB,JOB...: fails if --only names any other job.
check_jobs() {
  local job
  for job in ${only//,/ }; do [[ ,$1, == *,$job,* ]] || fail "--only: unknown job $job; expected any of $1"; done
}
wanted() { [[ ,$only, == *,$1,* ]]; }

# cpu_us PID...: the user and system time of these processes, in microseconds.
cpu_us() {
  local ticks=0 pid line fields
  for pid; do
    line=$(<"/proc/$pid/stat")
    read -ra fields <<<"${line##*) }"
    ticks=$((ticks + fields[11] + fields[12]))
  done
  echo $((ticks * 10000)) # USER_HZ is 100
}

host() {
  printf '%s, %s cores; Linux %s; JDK %s' "$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | sed 1q)" \
    "$(nproc --all)" "$(uname -r)" "$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$jdk/release")"
}
machine() { printf '\nMachine: %s; commit %s.\n\n' "$(host)" "$(git describe --always --dirty --exclude '*' 2>/dev/null || echo unknown)"; }

# record COLUMN ROW FILTER [ROW FILTER]...: applies jq filters to the JSON on standard input and prints lines for bench/table.py.
record() {
  local column=$1 json value
  json=$(cat)
  shift
  while (($#)); do
    value=$(jq -e "$2" <<<"${json:-null}") || fail "no result for '$1' from $column: $json"
    printf '%s\t%s\t%s\n' "$1" "$column" "$value"
    shift 2
  done
}
