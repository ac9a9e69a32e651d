package org.vexor.node.cli.options;

import org.vexor.serve.version.BuildInfo;
import picocli.CommandLine.IVersionProvider;

/// Provides the output of `vexor --version`: the version and commit of Vexor, the Java version, and
/// the kernel's name, version and architecture.
public final class BuildVersion implements IVersionProvider {

  @Override
  public String[] getVersion() {
    return new String[] {
      "vexor " + BuildInfo.CURRENT.version() + " (commit " + BuildInfo.CURRENT.commit() + ")",
      "java "
          + Runtime.version()
          + " ("
          + System.getProperty("java.vm.name")
          + "), "
          + System.getProperty("os.name")
          + " "
          + System.getProperty("os.version")
          + " "
          + System.getProperty("os.arch")
    };
  }
}
