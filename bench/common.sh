# Sourced by every benchmark and system test.

# fail MESSAGE: reports a usage or setup error under the script's name.
fail() {
  local directory=${0%/*}
  echo "${directory##*/}/${0##*/}: $*" >&2
  exit 2
}

need_root() { [[ $(id -u) == 0 ]] || fail "needs root"; }

# need_numbers VALUE...: fails unless each value is a non-negative integer.
need_numbers() {
  local value
  for value; do [[ $value =~ ^[0-9]+$ ]] || fail "$value is not a number"; done
}

# need_positive VALUE...: fails unless each value is a positive integer.
need_positive() {
  local value
  for value; do [[ $value =~ ^[1-9][0-9]*$ ]] || fail "$value is not a positive integer"; done
}

# stop_children: terminates the processes whose PIDs the script has appended to $children, newest first, and waits for each.
children=()
stop_children() {
  local i
  for ((i = ${#children[@]} - 1; i >= 0; i--)); do
    kill "${children[i]}" 2>/dev/null || true
    wait "${children[i]}" 2>/dev/null || true
  done
  children=()
}
