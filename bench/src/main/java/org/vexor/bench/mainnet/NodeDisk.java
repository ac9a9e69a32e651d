package org.vexor.bench.mainnet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.vexor.bench.process.Commands;

/// The directory of the node's files. With the fault `disk`, it is a file system that is frozen
/// once, as for a snapshot. The mount ends with the run's mount namespace. Not thread-safe.
final class NodeDisk {
  final Path directory;

  private final Timeline timeline;
  private @Nullable Process freeze;

  NodeDisk(Path work, Timeline timeline) throws IOException {
    this.timeline = timeline;
    directory = Files.createDirectory(work.resolve("disk"));
    if (timeline.diskStall.isScheduled()) {
      String image = work.resolve("disk.img").toString();
      try {
        Commands.run("mkfs.ext4", "-q", image, "32G");
        Commands.run("mount", "-o", "loop,noinit_itable", image, directory.toString());
      } catch (IOException e) {
        throw new IOException(
            "the fault 'disk' needs root and a loop device: " + e.getMessage(), e);
      }
    }
  }

  void poll() throws IOException {
    if (freeze == null && timeline.nowMs() >= timeline.diskStall.fromMs()) {
      // In a session of its own, the shell thaws the file system even if this process is killed.
      String script = "fsfreeze --freeze \"$0\" && cat && fsfreeze --unfreeze \"$0\"";
      freeze =
          new ProcessBuilder("setsid", "--fork", "--wait", "sh", "-c", script, directory.toString())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
    } else if (freeze != null && timeline.nowMs() >= timeline.diskStall.toMs()) {
      freeze.getOutputStream().close();
      if (!freeze.isAlive() && freeze.exitValue() != 0) {
        throw new IOException("cannot freeze or thaw " + directory);
      }
    }
  }
}
