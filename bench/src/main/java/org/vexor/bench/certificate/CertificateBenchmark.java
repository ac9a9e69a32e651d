package org.vexor.bench.certificate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateCheck;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.certificate.Signers;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;

/// Parses and verifies a certificate of 2,000 validators, as found in a block footer.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class CertificateBenchmark {
  private static final int VALIDATORS = 2_000;
  private static final Optional<Hash> BLOCK = Optional.of(Hash.ZERO);

  /// The percentage of validators that signed.
  @Param({"60", "80", "100"})
  public int percent = 60;

  /// Whether half of the signers cast fallback votes.
  @Param({"false", "true"})
  public boolean fallbacks;

  private CertificateKind kind = CertificateKind.NOTARIZE;
  private Optional<RankMap> ranks = Optional.empty();
  private byte[] signature = {};
  private byte[] signers = {};

  /// Generates the keys and the certificate.
  @Setup
  public void vote() {
    var random = new Random(1);
    List<BlsSecretKey> keys = new ArrayList<>();
    List<RankedValidator> validators = new ArrayList<>();
    List<Integer> order = new ArrayList<>();
    for (int rank = 0; rank < VALIDATORS; rank++) {
      byte[] secret = new byte[32];
      random.nextBytes(secret);
      BlsSecretKey key = BlsSecretKey.generate(secret);
      keys.add(key);
      Pubkey identity = Pubkey.of(secret);
      validators.add(new RankedValidator(identity, identity, key.publicKey(), 1));
      order.add(rank);
    }
    Collections.shuffle(order, random);
    kind = fallbacks ? CertificateKind.NOTARIZE_FALLBACK : CertificateKind.NOTARIZE;
    var first = new TreeMap<Integer, BlsSignature>();
    var second = new TreeMap<Integer, BlsSignature>();
    for (int rank : order.subList(0, VALIDATORS * percent / 100)) {
      boolean fallback = fallbacks && rank % 2 == 0;
      VoteKind vote = fallback ? VoteKind.NOTARIZE_FALLBACK : VoteKind.NOTARIZE;
      (fallback ? second : first)
          .put(rank, keys.get(rank).sign(new Vote(vote, 1, BLOCK).payload(1)));
    }
    Certificate certificate = Certificate.sum(kind, 1, BLOCK, first, second);
    ranks = Optional.of(RankMap.ordered(0, validators));
    signature = certificate.signature().compressed();
    signers = certificate.signers().bytes();
  }

  @Benchmark
  public CertificateCheck check() {
    CertificateCheck check =
        new Certificate(
                kind,
                1,
                BLOCK,
                BlsSignature.parse(signature).orElseThrow(),
                Signers.parse(signers).orElseThrow())
            .check(ranks.orElseThrow(), 1);
    if (!check.isValid()) {
      throw new IllegalStateException("a good certificate is " + check);
    }
    return check;
  }
}
