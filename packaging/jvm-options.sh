# Sourced by both launchers: sets $options for the command in $1, and $shared for the CDS archive $archive.
# $java is the JVM, and $jar the program.
# The user's own JVM options take precedence.

user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
for word in $user_options; do
  case $word in
    @* | -XX:Flags=* | -XX:VMOptionsFile=*)
      word=${word#@}
      word=${word#-XX:*=}
      [ ! -f "$word" ] || user_options="$user_options $(sed 's/#.*//' "$word")"
      ;;
  esac
done

# Tests whether the user's options contain one of the arguments.
user_sets() {
  for word in "$@"; do
    case $user_options in *"$word"*) return 0 ;; esac
  done
  return 1
}

user_selects_collector() {
  user_sets UseSerialGC +UseParallelGC +UseG1GC +UseZGC +UseShenandoahGC +UseEpsilonGC +AggressiveHeap
}

# Tests whether the user's maximum heap may be below 128 MiB.
user_sets_small_heap() {
  for word in $user_options; do
    case $word in
      *-Xmx* | *:MaxHeapSize=*) word=${word#*-Xmx} ;;
      *) continue ;;
    esac
    case ${word#*=} in
      [1-9]*[gG] | 1[3-9]?[mM] | [2-9]??[mM] | [1-9]???*[mM]) ;;
      1[4-9]????[kK] | [2-9]?????[kK] | [1-9]??????*[kK]) ;;
      1[4-9]??????[0-9] | [2-9]???????[0-9] | [1-9]????????*[0-9]) ;;
      *) return 0 ;;
    esac
  done
  return 1
}

# Tests whether the user sets the option $1, or one that it would override or conflict with.
user_overrides() {
  case $1 in
    -XX:+UseSerialGC) user_selects_collector ;;
    -XX:+PerfDisableSharedMem) user_sets PerfDisableSharedMem +UsePerfData ;;
    -XX:MaxNewSize=*) user_sets NewSize= NewRatio= -Xmn ;;
    -Xms*) user_sets -Xms InitialHeapSize= MinHeapSize= InitialRAMPercentage= -Xmn :NewSize= || user_sets_small_heap ;;
    -XX:ErgoHeapSizeLimit=* | -XX:MaxRAMPercentage=* | -XX:MinRAMPercentage=*)
      user_sets ErgoHeapSizeLimit= MaxRAMPercentage= MinRAMPercentage=
      ;;
    -XX:*HeapFreeRatio=*) user_sets HeapFreeRatio= -Xminf -Xmaxf ;;
    -XX:TieredStopAtLevel=*) user_sets Tiered CompilationMode= ;;
    -XX:*=*) word=${1#-XX:} && user_sets "${word%%=*}=" ;;
    *) return 1 ;;
  esac
}

# Tests whether ZGC has two CPUs and a heap of 1.5 GiB with the options in $1, and whether the user's options allow it.
# If so, prints the number of CPUs. The JVM is asked, because it knows a container's limits.
zgc_fits() {
  if ! user_sets +UseZGC && { user_selects_collector || user_sets -UseZGC :G1 MaxGCPauseMillis= NewSize= NewRatio= -Xmn HeapFreeRatio= +UseCompressedOops; }; then
    return 1
  fi
  # ZGC's heap is a file in memory, and reserves 16 times its size in address space.
  [ "$(ulimit -f) $(ulimit -v)" = 'unlimited unlimited' ] || return 1
  sizes=$1
  for word in $(printf '%s' "$user_options" | tr -d "\"'"); do
    case $word in
      -Xmx* | -XX:MaxHeapSize=* | -XX:MaxRAM* | -XX:ErgoHeapSizeLimit=* | -XX:ActiveProcessorCount=*) sizes="$sizes $word" ;;
    esac
  done
  (
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    exec "$java" -XX:+UseZGC -Xms128m $sizes -XX:-UsePerfData "-XX:SharedArchiveFile=$archive.zgc" -cp "$jar" -Xlog:gc+init::none -version
  ) 2>/dev/null </dev/null | {
    cpus=0 heap=0
    while read -r first second third fourth _; do
      case "$first $second" in
        CPUs:*) cpus=$fourth ;;
        'Max Capacity:') heap=${third%M} ;;
      esac
    done
    [ "$cpus" -ge 2 ] && [ "$heap" -ge 1536 ] && echo "$cpus"
  }
}

# The heap grows with live data, not with the host's RAM. JAVA_TOOL_OPTIONS=-Xmx4g raises its limit.
# The young generation is capped, so a larger heap would only hold more garbage: the three ratios keep G1 from expanding it.
# With one CPU or less than 2 GiB of RAM the JVM uses the serial collector, which resizes only in a full collection. Its young generation is a third of -Xms.
growth='-XX:InitialRAMPercentage=0 -Xms128m -XX:MaxNewSize=48m -XX:GCTimeRatio=2 -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=50'
limit='-XX:MaxRAMPercentage=45 -XX:ErgoHeapSizeLimit=2g'
options="$growth $limit"
case ${1:-} in
  run)
    if cpus=$(zgc_fits "$limit"); then
      options="-XX:+UseZGC -Xms128m $limit"
      user_sets SoftMaxHeapSize= || options="$options -XX:SoftMaxHeapSize=400m -Dvexor.heap.adapt=true"
      archive=$archive.zgc
    fi
    # With few CPUs, the compiler competes with verification after a start. Less inlining shortens compilation, but makes a flood costlier.
    [ "${cpus:-0}" -ge 4 ] || options="$options -XX:FreqInlineSize=50"
    options="$options -XX:TrimNativeHeapInterval=10000"
    # Without SHA extensions, SHA-256 needs AVX-512's rotations, which HotSpot disables on Skylake. 512 bits would lower its clock.
    case $(grep -sm1 ^flags /proc/cpuinfo) in
      *sha_ni*) ;;
      *avx512vl*) options="$options -XX:UseAVX=3 -XX:MaxVectorSize=32" ;;
    esac
    ;;
  # Their live data grows with the number of nodes or the size of a capture.
  localnet | shreds | ledger) options=$growth ;;
  # Short-lived commands exit before the C2 compiler pays off.
  config | doctor | transfer | send | status | keygen | version | help | completion | --*) options="$options -XX:TieredStopAtLevel=1 -XX:+UseSerialGC" ;;
  # The profile is flat: less inlining halves the compilation time at the same throughput.
  proxy | tunnel)
    options='-XX:FreqInlineSize=100 -XX:TrimNativeHeapInterval=5000'
    # The live heap is small, so a small serial heap saves hundreds of megabytes.
    if ! user_selects_collector && ! user_sets -Xms -Xmn -Xmx InitialHeapSize= MinHeapSize= MaxHeapSize= InitialRAMPercentage= NewSize= NewRatio=; then
      options="$options -XX:+UseSerialGC -Xms48m -Xmn24m -Dvexor.heap.trim=true"
    else
      options="$options $growth"
    fi
    ;;
esac

# The JVM updates its counters in a mapped file during pauses, so a stalled /tmp would stop every thread.
defaults="$options -XX:+PerfDisableSharedMem"
options=
for option in $defaults; do
  user_overrides "$option" || options="$options $option"
done

# The JVM ignores a CDS archive that does not match the JDK, the jars or the collector.
shared=
if [ -f "$archive" ] && ! user_sets SharedArchiveFile= AOTCache AOTMode= AOTConfiguration=; then
  shared=-XX:SharedArchiveFile=$archive
fi

# The JVM logs its warnings to standard output by default, where they would corrupt JSON.
if user_sets -Xlog -verbose PrintGC; then
  user_sets -Xlog:cds -Xlog:aot || options="$options -Xlog:cds=off -Xlog:aot=off"
else
  options="$options -Xlog:disable -Xlog:all=warning,cds=off,aot=off:stderr"
fi
