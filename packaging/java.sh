# Sourced by the launcher and the packaging scripts: JDK discovery, native libraries and the CDS archive.

NEEDED=25

# Tests whether $1 is a recent enough JDK. Reading its release file avoids starting a JVM.
is_jdk() {
  [ -x "$1/bin/java" ] && [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 1
  major=$(sed -n 's/^JAVA_VERSION="\{0,1\}\([0-9]*\).*/\1/p' "$1/release")
  [ -n "$major" ] && [ "$major" -ge "$NEEDED" ]
}

# The JDK that owns the java on PATH: follow links to .../bin/java.
jdk_on_path() {
  java=$(command -v java) || return 1
  while [ -L "$java" ]; do
    target=$(readlink "$java")
    case $target in
      /*) java=$target ;;
      *) java=$(dirname "$java")/$target ;;
    esac
  done
  dirname "$(dirname "$java")"
}

find_jdk() {
  for candidate in "${JAVA_HOME:-}" "$(jdk_on_path)" \
    /usr/lib/jvm/* /usr/java/* /usr/local/java/* /opt/* /opt/java/* \
    "${HOME:-/nonexistent}"/.sdkman/candidates/java/* "${HOME:-/nonexistent}"/.jdks/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    if [ -n "$candidate" ] && is_jdk "$candidate"; then
      printf '%s\n' "$candidate"
      return 0
    fi
  done
  return 1
}

# Removes the user's collector, heap and CDS options from the environment: they are meant for Vexor, and can keep a build tool from
# starting. System properties stay, since Maven may need them for a proxy.
drop_jvm_tuning() {
  for variable in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    if value=$(printenv "$variable"); then
      export "$variable=$(printf '%s\n' "$value" | sed -E 's/(^|[[:space:]])(-X|@)[^[:space:]]*//g')"
    fi
  done
}

# Extracts this machine's native libraries, which would otherwise be loaded from /tmp and fail where that is mounted noexec.
#
# unpack_native JDK JAR_DIRECTORY NEW_DIRECTORY
unpack_native() (
  drop_jvm_tuning
  work=$(mktemp -d "$3.XXXXXX") || exit 1
  trap 'rm -rf "$work"' EXIT
  machine=$(uname -m | sed s/x86_64/amd64/)
  [ "$machine" = amd64 ] && other=aarch_64 || other=x86_64
  for each in "$2"/*-linux[-_]*.jar "$2"/jblst-*.jar; do
    "$1/bin/jar" -J-XX:TieredStopAtLevel=1 -xf "$each" -C "$work/jars" || exit 1
  done
  mkdir -m 755 "$work/native" &&
    find "$work/jars" -name '*.so' ! -name "*_$other.so" \( ! -name libblst.so -o -path "*/Linux/$machine/*" \) -exec install -m 644 -t "$work/native" {} + &&
    mv -T "$work/native" "$3"
)

# Class loading dominates start-up time. Runs a few commands on loopback and stores the classes that they load in a class data
# sharing (CDS) archive. The archive is optional. ZGC has no compressed pointers, and so gets its own, ARCHIVE.zgc.
#
# archive_classes JAVA JAR ARCHIVE
archive_classes() (
  drop_jvm_tuning
  rm -f "$3" "$3.zgc"
  work=$(mktemp -d) || exit 0
  proxy='' node='' sender=''
  trap 'kill $proxy $node $sender 2>/dev/null || true; rm -rf "$work"' EXIT
  trap 'exit 143' TERM INT
  loaded() { # NAME ARGUMENTS...
    list=$work/$1.list
    shift
    exec "$java" -XX:DumpLoadedClassList="$list" -jar "$jar" "$@" </dev/null
  }
  java=$1 jar=$2
  (loaded help help run) >/dev/null 2>&1 || true
  # The payer needs no funds: the transfer only has to be sent.
  (loaded keygen keygen "$work/payer.json") >/dev/null 2>&1 || true
  loaded localnet localnet --nodes 2 --seconds 120 >"$work/localnet.out" 2>&1 &
  node=$!
  url=$(await_line 's/^  JSON-RPC \(http:[^,]*\),.*/\1/p' "$work/localnet.out" "$node")
  if [ -n "$url" ]; then
    loaded transfer transfer --rpc "$url" --identity "$work/payer.json" --to 11111111111111111111111111111112 \
      --lamports 1 --allow-unfunded-recipient --skip-preflight >"$work/transfer.out" 2>&1 &
    sender=$!
    await_line '/^acknowledged/p' "$work/transfer.out" "$sender" >/dev/null
  fi
  kill $sender $node 2>/dev/null || true
  wait
  loaded proxy proxy --listen 127.0.0.1:0 --self-signed "$work" --status-socket none >"$work/proxy.out" 2>&1 &
  proxy=$!
  port=$(await_line 's/^proxy on 127\.0\.0\.1:\([0-9]*\),.*/\1/p' "$work/proxy.out" "$proxy")
  if [ -n "$port" ]; then
    loaded node run --tvu-bind 127.0.0.1:0 --backend udp --shred-version 1 --status-socket "$work/status.sock" \
      --leader 11111111111111111111111111111111 \
      --enable-masque --masque-proxy-host 127.0.0.1 --masque-proxy-port "$port" --masque-ca "$work/ca.pem" \
      >"$work/node.out" 2>&1 &
    node=$!
    await_line '/^MASQUE proxy .* ready/p' "$work/node.out" "$node" >/dev/null
  fi
  kill $proxy $node 2>/dev/null || true
  wait
  # Merge the lists, without their class IDs and the entries that cannot be archived.
  cat "$work"/*.list | sed -e '/ source: /d' -e '/^@cp /d' -e 's/ id: [0-9]*$//' | awk '!seen[$0]++' >"$work/classes"
  dump() { # FILE OPTION
    "$java" -Xshare:dump "$2" -XX:SharedClassListFile="$work/classes" -XX:SharedArchiveFile="$work/vexor.jsa" \
      -Xlog:disable -Xlog:all=error:stderr -cp "$jar" && mv "$work/vexor.jsa" "$1"
  }
  dump "$3" -XX:+UseCompressedOops && dump "$3.zgc" -XX:+UseZGC
)

# Waits for sed -n "$1" to match in file $2 and prints the result. Prints nothing after 60 s or once process $3 has exited.
await_line() {
  for _ in $(seq 60); do
    line=$(sed -n "$1" "$2" 2>/dev/null | sed 1q)
    [ -z "$line" ] && kill -0 "$3" 2>/dev/null || break
    sleep 1
  done
  printf '%s' "$line"
}
