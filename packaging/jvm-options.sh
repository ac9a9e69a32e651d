# Sourced by both launchers: sets $options for the command in $1.

# Short-lived commands exit before the C2 compiler pays off.
options=
case ${1:-} in
  # The heap grows with live data, not with the host's RAM. JAVA_TOOL_OPTIONS=-Xmx4g raises its limit.
  # The young generation is capped, so a larger heap would only hold more garbage: the three ratios keep G1 from expanding it.
  # Less inlining halves the compilation time of the shred path at the same throughput.
  run) options='-XX:InitialRAMPercentage=0 -XX:MaxNewSize=48m -XX:ErgoHeapSizeLimit=2g -XX:GCTimeRatio=2 -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=50 -XX:FreqInlineSize=100 -XX:TrimNativeHeapInterval=10000' ;;
  transfer | send | status | keygen | doctor | version | help | config | completion | --*) options='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' ;;
  # The profile is flat: less inlining halves the compilation time at the same throughput.
  proxy | tunnel)
    options='-XX:FreqInlineSize=100 -XX:TrimNativeHeapInterval=5000'
    # The live heap is small, so a small serial heap saves hundreds of megabytes. The user's own GC settings take precedence.
    case "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
      *-XX:+Use*GC* | *-Xm[snx]*) ;;
      *) options="$options -XX:+UseSerialGC -Xms48m -Xmn24m -Dvexor.heap.trim=true" ;;
    esac
    ;;
esac
