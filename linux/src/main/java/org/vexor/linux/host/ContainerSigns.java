package org.vexor.linux.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Heuristic evidence that this process runs in a container.
///
/// @param signs human-readable descriptions of the evidence; empty outside containers
/// @param ownUserNamespace whether the process is in a non-initial user namespace, where
///   capabilities apply only to resources that the namespace owns; empty if unknown
public record ContainerSigns(List<String> signs, Optional<Boolean> ownUserNamespace) {
  private static final Pattern CGROUP =
      Pattern.compile(".*[:/](docker|kubepods|lxc|libpod|containerd|machine\\.slice).*");

  /// The `uid_map` of the initial user namespace: the identity mapping of all ids.
  private static final Pattern IDENTITY_UID_MAP = Pattern.compile("\\s*0\\s+0\\s+4294967295\\s*");

  public ContainerSigns {
    signs = List.copyOf(signs);
  }

  /// Collects the evidence from the host's files.
  public static ContainerSigns read(HostFiles files) {
    List<String> signs = new ArrayList<>();
    if (files.has(".dockerenv")) {
      signs.add("/.dockerenv exists");
    }
    if (files.has("run/.containerenv")) {
      signs.add("/run/.containerenv exists");
    }
    files
        .read("run/systemd/container")
        .value()
        .ifPresent(kind -> signs.add("/run/systemd/container contains " + kind));
    for (String line : files.read("proc/self/cgroup").value().orElse("").lines().toList()) {
      Matcher matcher = CGROUP.matcher(line);
      if (matcher.matches()) {
        signs.add("the cgroup path contains " + matcher.group(1));
        break;
      }
    }
    if (files
        .read("proc/self/mounts")
        .value()
        .orElse("")
        .lines()
        .anyMatch(ContainerSigns::isOverlayRoot)) {
      signs.add("/ is an overlay file system");
    }
    Optional<Boolean> mapped =
        files
            .read("proc/self/uid_map")
            .value()
            .map(map -> !IDENTITY_UID_MAP.matcher(map).matches());
    return new ContainerSigns(signs, mapped);
  }

  private static boolean isOverlayRoot(String mount) {
    String[] fields = mount.split(" ", -1);
    return fields.length > 2 && fields[1].equals("/") && fields[2].equals("overlay");
  }

  /// Returns whether any evidence was found.
  public boolean isContainer() {
    return !signs.isEmpty();
  }
}
