package org.vexor.node.cli.tpu;

import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.cli.options.Confirmation;
import org.vexor.node.cli.options.IdentityOption;
import org.vexor.node.cli.options.MasqueOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.select.Selection;
import org.vexor.quic.PortLoops;
import org.vexor.quic.cache.CacheEvent;
import org.vexor.quic.cache.Target;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SenderCounters;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.TpuTarget;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `vexor tpu send`: load-tests TPU ports, on which validators receive transactions, with signed
/// transfers.
@Command(
    name = "send",
    description = {
      "Load-test TPU ports with signed transfers over QUIC.",
      "Example: vexor tpu send --to 127.0.0.1:8009 --count 1000 --rate 200"
    },
    exitCodeList = {"1:A transaction was not acknowledged"})
final class TpuSendCommand implements Callable<Integer>, OptionEffects.Conditional {
  @Spec private CommandSpec spec;

  @Option(
      names = "--to",
      required = true,
      split = ",",
      paramLabel = "[KEY@]HOST:PORT",
      description =
          "TPU QUIC addresses, each of which receives every transaction; with the prefix KEY@, the server must have the identity (public key) KEY")
  private List<String> targetArguments = List.of();

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of transactions to send (default ${DEFAULT-VALUE})")
  private int transactionCount;

  @Option(
      names = "--rate",
      paramLabel = "TPS",
      defaultValue = "1000",
      description =
          "Transactions per second; 0 sends as fast as they are acknowledged (default ${DEFAULT-VALUE})")
  private int transactionsPerSecond;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      defaultValue = "0",
      description = "Transaction size in bytes, up to 4096 (default: the size of a plain transfer)")
  private int transactionSizeBytes;

  @Option(
      names = "--blockhash",
      paramLabel = "HASH",
      description =
          "Recent blockhash of the transactions (default: all zeros, so that no cluster executes them)")
  private String blockhash = Hash.ZERO.toString();

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description =
          "Seconds to wait for acknowledgements after the last transaction (default ${DEFAULT-VALUE})")
  private int waitSeconds;

  @Option(
      names = "--busy-poll",
      description = "Poll for work instead of sleeping: lower latency, at the cost of one core")
  private boolean busyPoll;

  @Option(names = "--json", description = "Print one JSON object")
  private boolean json;

  @Mixin private final IdentityOption identityOption = new IdentityOption();
  @Mixin private final BackendOptions backendOptions = new BackendOptions();
  @Mixin private final MasqueOptions masqueOptions = new MasqueOptions();

  /// The latest connection error of each target that has not connected since that error, keyed by
  /// the target's address.
  private final Map<String, String> connectErrors = new ConcurrentSkipListMap<>();

  @Override
  public void checkEffects(OptionEffects effects) {
    effects.warnUnless(backendOptions.mayUseXdp(), "without AF_XDP", "--interface");
  }

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    if (transactionCount < 1 || transactionsPerSecond < 0 || waitSeconds < 0) {
      throw new ParameterException(
          spec.commandLine(), "--count must be at least 1; --rate and --wait must not be negative");
    }
    Keypair keypair = identityOption.keypair();
    try (MasqueOptions.Outbound outbound = masqueOptions.open(spec.commandLine().getErr())) {
      return sendAndReport(keypair, outbound);
    }
  }

  /// Returns the exit status.
  private int sendAndReport(Keypair keypair, MasqueOptions.Outbound outbound)
      throws ConfigException {
    List<TpuTarget> targets = parseTargets(outbound);
    PacedLoad load = createLoad(keypair, targets);
    InetSocketAddress localAddress =
        Endpoint.of(targets.getFirst().address()).anyLocal().toSocketAddress();
    Selection backendSelection = selectBackend(Endpoint.of(localAddress));
    var meter = new SendMeter();
    SendResult result =
        send(outbound, load, targets, keypair, localAddress, backendSelection, meter);
    var report =
        new LoadReport(
            result.counters(),
            meter,
            transactionCount,
            load.transactionBytes(),
            targets.size(),
            result.seconds());
    if (json) {
      spec.commandLine().getOut().println(report.json());
    } else {
      report.print(spec.commandLine().getOut());
    }
    spec.commandLine().getOut().flush();
    PrintWriter messages = spec.commandLine().getErr();
    connectErrors.forEach(
        (address, reason) -> messages.println("no connection to " + address + ": " + reason));
    messages.flush();
    return result.counters().acknowledged() >= (long) transactionCount * targets.size() ? 0 : 1;
  }

  Selection selectBackend(Endpoint localAddress) throws ConfigException {
    return backendOptions.selection(localAddress, EngineOptions.ETHERNET);
  }

  /// Records the error when connecting to a target fails, and removes it when the target connects.
  /// The sender's QUIC connection cache calls this method with its lock held.
  private void onConnectionEvent(CacheEvent event, Target target, String detail) {
    String address = Endpoint.of(target.remote()).toString();
    if (event == CacheEvent.CONNECT_FAILED) {
      connectErrors.put(
          address,
          detail.contains("TIMEOUT")
              ? "no response; check the address and that UDP is allowed"
              : detail);
    } else if (event == CacheEvent.CONNECTED) {
      connectErrors.remove(address);
    }
  }

  /// The sender's counters, and the seconds from the first to the last submission.
  private record SendResult(SenderCounters counters, double seconds) {}

  /// Sends the load. The result refers to the sender's live counters, which no longer change when
  /// this method returns, because it closes the sender.
  private SendResult send(
      MasqueOptions.Outbound outbound,
      PacedLoad load,
      List<TpuTarget> targets,
      Keypair keypair,
      InetSocketAddress localAddress,
      Selection backendSelection,
      SendMeter meter)
      throws ConfigException {
    Supplier<PacketEngine> engines =
        () -> Confirmation.open(backendSelection, spec.commandLine().getErr());
    // The sender uses 1 event loop and 1 local UDP port.
    try (PortLoops loops =
            busyPoll
                ? PortLoops.startBusyPolling("tpu-send", 1, engines)
                : PortLoops.start("tpu-send", 1, engines);
        LeaderPaths paths = outbound.egress().leaders(loops, localAddress, 1, keypair);
        QuicSender sender =
            QuicSender.start(
                paths,
                senderOptions(),
                paths.timer(),
                new SplittableRandom(),
                this::onConnectionEvent)) {
      // Start connecting to the targets before the first transaction is submitted.
      sender.warm(targets);
      return new SendResult(sender.counters(), load.send(sender, meter, waitSeconds));
    } catch (PortException | IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private PacedLoad createLoad(Keypair keypair, List<TpuTarget> targets) throws ConfigException {
    try {
      var transfers = new TransferLoad(keypair, Hash.fromBase58(blockhash), transactionSizeBytes);
      return new PacedLoad(transfers, targets, transactionCount, transactionsPerSecond);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--size or --blockhash: " + e.getMessage(), e);
    }
  }

  /// Returns the sender's options. Each target's queue holds at least `--rate` transactions. A
  /// target that was given without `KEY@` has the identity [Pubkey#ZERO], and may present any
  /// certificate.
  private SenderOptions senderOptions() {
    return SenderOptions.DEFAULT
        .withWaiting(Math.max(PacedLoad.MAX_PENDING, transactionsPerSecond))
        .withUnreachableTimeout(Duration.ofSeconds(Math.max(1, waitSeconds)))
        .withAnyCertificate(target -> target.identity().equals(Pubkey.ZERO));
  }

  private List<TpuTarget> parseTargets(MasqueOptions.Outbound outbound) throws ConfigException {
    var targets = new ArrayList<TpuTarget>();
    for (String text : targetArguments) {
      int atSignIndex = text.indexOf('@');
      try {
        Pubkey key =
            atSignIndex < 0 ? Pubkey.ZERO : Pubkey.fromBase58(text.substring(0, atSignIndex));
        Endpoint endpoint = masqueOptions.resolve(text.substring(atSignIndex + 1), outbound);
        targets.add(new TpuTarget(key, endpoint.toSocketAddress()));
      } catch (IllegalArgumentException e) {
        throw new ConfigException("--to " + text + ": " + e.getMessage(), e);
      }
    }
    return targets;
  }
}
