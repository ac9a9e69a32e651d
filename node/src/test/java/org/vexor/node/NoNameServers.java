package org.vexor.node;

import java.util.List;
import java.util.stream.Stream;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Hides this machine's name servers from a process, since a full tunnel refuses private ones.
public final class NoNameServers {
  private static final String MOUNTS =
      "mount -t tmpfs run /run && { [ ! -e /etc/resolv.conf ] || mount --bind /dev/null /etc/resolv.conf; } && exec \"$@\"";

  private NoNameServers() {}

  /// Returns the wrapper that runs a process on `host`, followed by `more`.
  public static List<String> on(Host host, String... more) {
    return Stream.concat(
            Stream.of(
                "ip", "netns", "exec", host.namespace(), "unshare", "-m", "sh", "-c", MOUNTS, "-"),
            Stream.of(more))
        .toList();
  }
}
