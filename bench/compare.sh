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

# jmh REGEX [JVM_OPTION...]: runs benchmarks on $core for $iterations and prints their scores as one JSON object, keyed by method and parameters.
jmh() {
  taskset -c "$core" "$jdk/bin/java" --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED "${@:2}" \
    -cp 'bench/target/classes:bench/target/lib/*' org.openjdk.jmh.Main "$1" -f 1 -wi "$iterations" -w 1s -i "$iterations" -r 1s \
    -foe true -rf json -rff "$work/jmh.json" >"$work/jmh.log" 2>&1 || fail "JMH failed: $(<"$work/jmh.log")"
  jq 'map({key: [(.benchmark | split(".")[-1]), .params[]?] | join("_"), value: .primaryMetric.score}) | from_entries' "$work/jmh.json"
}
