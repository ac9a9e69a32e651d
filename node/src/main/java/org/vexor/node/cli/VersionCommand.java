package org.vexor.node.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.vexor.node.cli.options.BuildVersion;
import org.vexor.serve.version.BuildInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor version`: prints the versions of Vexor, the JVM and the kernel.
@Command(
    name = "version",
    description = {
      "Print the versions of Vexor, the JVM and the kernel.",
      "Example: vexor version --json"
    })
final class VersionCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(names = "--json", description = "Print one JSON object")
  private boolean json;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          JsonNodeFactory.instance
              .objectNode()
              .put("vexor", BuildInfo.CURRENT.version())
              .put("commit", BuildInfo.CURRENT.commit())
              .put("java", Runtime.version().toString())
              .put(
                  "system",
                  "%s %s %s"
                      .formatted(
                          System.getProperty("os.name"),
                          System.getProperty("os.version"),
                          System.getProperty("os.arch"))));
      return 0;
    }
    for (String line : new BuildVersion().getVersion()) {
      out.println(line);
    }
    return 0;
  }
}
