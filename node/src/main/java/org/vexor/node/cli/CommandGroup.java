package org.vexor.node.cli;

import java.util.List;
import java.util.Objects;
import org.vexor.node.cli.aggregate.AggregateCommand;
import org.vexor.node.cli.doctor.DoctorCommand;
import org.vexor.node.cli.gossip.GossipCommand;
import org.vexor.node.cli.gossip.SpyCommand;
import org.vexor.node.cli.keygen.KeygenCommand;
import org.vexor.node.cli.ledger.LedgerCommand;
import org.vexor.node.cli.localnet.LocalnetCommand;
import org.vexor.node.cli.perf.PerfCommand;
import org.vexor.node.cli.proxy.ProxyCommand;
import org.vexor.node.cli.run.RunCommand;
import org.vexor.node.cli.send.SendCommand;
import org.vexor.node.cli.send.TransferCommand;
import org.vexor.node.cli.shreds.ShredsCommand;
import org.vexor.node.cli.status.StatusCommand;
import org.vexor.node.cli.stream.StreamCommand;
import org.vexor.node.cli.tpu.TpuCommand;
import org.vexor.node.cli.tunnel.TunnelCommand;
import org.vexor.node.cli.vote.VoteCommand;
import picocli.CommandLine.Command;

/// The top-level commands that `vexor --help` lists under one title.
///
/// @param commands classes that are annotated with [Command]
record CommandGroup(String title, List<Class<?>> commands) {
  static final List<CommandGroup> ALL =
      List.of(
          new CommandGroup(
              "Node",
              List.of(
                  RunCommand.class,
                  LocalnetCommand.class,
                  DoctorCommand.class,
                  StatusCommand.class,
                  StreamCommand.class,
                  AggregateCommand.class,
                  ConfigCommand.class)),
          new CommandGroup(
              "Sending", List.of(TransferCommand.class, SendCommand.class, VoteCommand.class)),
          new CommandGroup("MASQUE proxy", List.of(ProxyCommand.class, TunnelCommand.class)),
          new CommandGroup(
              "Tools",
              List.of(
                  KeygenCommand.class,
                  LedgerCommand.class,
                  SpyCommand.class,
                  GossipCommand.class,
                  ShredsCommand.class,
                  TpuCommand.class,
                  PerfCommand.class,
                  CompletionCommand.class,
                  VersionCommand.class,
                  HelpCommand.class)));

  /// Returns a command's annotation, which is much cheaper than building its picocli model.
  static Command declaration(Class<?> command) {
    return Objects.requireNonNull(command.getAnnotation(Command.class));
  }
}
