# Sourced by every benchmark and system test.

# fail MESSAGE: reports a usage or setup error under the script's name.
fail() {
  local directory=${0%/*}
  echo "${directory##*/}/${0##*/}: $*" >&2
  exit 2
}
