package org.vexor.runtime.cluster;

import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.vexor.solana.Hash;

/// The public clusters (docs.anza.xyz/clusters/available).
@API(status = API.Status.STABLE)
public enum PublicCluster {
  MAINNET_BETA(5, "5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d"),
  TESTNET(3, "4uhcVJyU9pJkvQyS88uRDiswHXSCkY3zQawwpjk2NsNY"),
  DEVNET(5, "EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG");

  private final int entrypointCount;
  private final String genesis;

  PublicCluster(int entrypointCount, String genesis) {
    this.entrypointCount = entrypointCount;
    this.genesis = genesis;
  }

  /// The name on the command line.
  public String moniker() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Entrypoints entrypoints() {
    Stream<String> numbered =
        IntStream.rangeClosed(1, entrypointCount)
            .mapToObj(i -> "entrypoint%s.%s.solana.com:8001".formatted(i == 1 ? "" : i, moniker()));
    // Mainnet also has an entrypoint under its newer name (solana.com/docs/references/clusters).
    Stream<String> fallback =
        this == MAINNET_BETA ? Stream.of("entrypoint.mainnet.solana.com:8001") : Stream.empty();
    return new Entrypoints(Stream.concat(numbered, fallback).toList());
  }

  /// The genesis hash that the cluster's RPC nodes report.
  public Hash genesis() {
    return Hash.fromBase58(genesis);
  }
}
