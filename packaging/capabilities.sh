# Sourced by the launchers. Sets $privileged to the command prefix that gives the JVM the capabilities for AF_XDP, if root has
# installed this user's helper (docs/af-xdp-host-setup.md), and to nothing otherwise.
privileged=
case ${1:-}:${2:-} in
  run:* | doctor:* | perf:* | tpu:serve)
    helper=/usr/local/libexec/vexor/xdp-$(id -u)
    if [ -x "$helper" ]; then
      # Older versions of setpriv know CAP_BPF only by its number.
      capabilities=+net_admin,+net_raw,+ipc_lock,+cap_39
      privileged="$helper --inh-caps=$capabilities --ambient-caps=$capabilities --no-new-privs"
      if ! $privileged true 2>/dev/null; then
        echo "vexor: $helper cannot grant its capabilities (setcap missing, nosuid mount or NoNewPrivileges); starting without it" >&2
        privileged=
      fi
    fi
    ;;
esac
