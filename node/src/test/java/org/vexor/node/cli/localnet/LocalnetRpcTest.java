package org.vexor.node.cli.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.vexor.base.Digests;
import org.vexor.localnet.Cluster;
import org.vexor.localnet.Consensus;
import org.vexor.localnet.LocalnetRules;
import org.vexor.localnet.chain.ChainView;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankMapJson;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcResponse;
import org.vexor.solana.transaction.AccountMeta;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.ComputeBudgetProgram;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.transaction.WellKnownPrograms;
import org.vexor.testkit.Await;
import org.vexor.testkit.rpc.RecordedExchange;

/// Tests the RPC methods that SDKs and `vexor run --rpc` call on a localnet.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LocalnetRpcTest {
  private static final long ONE_SOL_IN_LAMPORTS = 1_000_000_000;

  private final RunningLocalnet cluster =
      new RunningLocalnet(
          LocalnetRules.DEFAULT.withConsensus(Consensus.ALPENGLOW).withAccounts().withTree());
  private final RpcClient client = new RpcClient(cluster.url(), Duration.ofSeconds(10));
  private final ClusterRpc rpc = new ClusterRpc(client);

  @AfterAll
  void closeCluster() {
    client.close();
    cluster.close();
  }

  @Test
  void servesTheStakeDistribution() throws RpcException {
    Map<Pubkey, Long> stakes = new HashMap<>();
    cluster
        .localnet()
        .cluster()
        .members()
        .forEach(member -> stakes.put(member.identity().publicKey(), member.lamports()));
    assertEquals(stakes, rpc.stakes());
    var secondMember = cluster.localnet().cluster().members().get(1);
    assertEquals(
        secondMember.lamports(), rpc.voteAccountStake(secondMember.voteAccount()).orElseThrow());
  }

  @Test
  void servesTheValidatorSetAndTheGenesisCertificate() throws RpcException {
    JsonNode response = client.call("getRankMap", 1);
    assertTrue(response.at("/context/slot").isIntegralNumber(), response.toString());
    RankMap validatorSet = RankMapJson.parse(response.path("value"));
    // The localnet has three validators.
    assertEquals(3, validatorSet.validators().size());
    assertEquals(response.path("value"), client.call("getVatActiveSetRankMap", 1).path("value"));
    assertEquals(
        cluster.localnet().cluster().members().stream().mapToLong(Cluster.Member::lamports).sum(),
        validatorSet.totalStake());
    assertTrue(
        client.call("getRankMap", 1_000_000).path("value").isNull(),
        "a slot of another epoch must have no rank map");
    JsonNode genesisCertificate = client.call("getAgGenesisCert");
    assertEquals(0, genesisCertificate.at("/block/slot").asLong(-1));
    // A block ID has 32 bytes, and an uncompressed BLS signature has 192.
    assertEquals(32, genesisCertificate.at("/block/blockId").size());
    assertEquals(192, genesisCertificate.at("/signature/signature").size());
  }

  @Test
  void anAirdropDoesNotDependOnABlockThatCanBeSkipped() {
    ChainView chain = cluster.localnet().view();
    Await.drive(
        () -> "an unconfirmed block",
        () -> chain.blocks().latest().slot() > chain.confirmedSlot(),
        Thread::yield);
    byte[] airdrop = cluster.localnet().gift(Pubkey.ZERO, 1).toByteArray();
    var view = new TransactionView();
    var _ = view.parseExact(airdrop, 0, airdrop.length);
    Hash blockhash = Hash.of(airdrop, view.blockhashOffset());
    assertTrue(
        chain.blocks().withBlockhash(blockhash).orElseThrow().slot() <= chain.confirmedSlot());
  }

  @Test
  void airdroppedLamportsCanBeSpent() throws RpcException {
    cluster.awaitBlock();
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    Pubkey payee = Keypair.generate().publicKey();
    assertTrue(client.call("getAccountInfo", payer.pubkey().toString()).path("value").isNull());
    RpcException unfunded =
        assertThrows(RpcException.class, () -> sendTransfer(payer, payee, ONE_SOL_IN_LAMPORTS));
    assertTrue(
        unfunded.toString().contains("Attempt to debit an account but found no record"),
        unfunded.toString());

    JsonNode airdrop =
        client.call("requestAirdrop", payer.pubkey().toString(), 2 * ONE_SOL_IN_LAMPORTS);
    cluster.awaitBlockWith(Signature.fromBase58(airdrop.asText()));
    assertEquals(2 * ONE_SOL_IN_LAMPORTS, processedBalance(payer.pubkey()));
    cluster.awaitBlockWith(sendTransfer(payer, payee, ONE_SOL_IN_LAMPORTS));
    assertEquals(ONE_SOL_IN_LAMPORTS, processedBalance(payee));
    // The payer also paid a fee of 5,000 lamports.
    assertEquals(ONE_SOL_IN_LAMPORTS - 5_000, processedBalance(payer.pubkey()));
    RpcException insufficientFunds =
        assertThrows(RpcException.class, () -> sendTransfer(payer, payee, ONE_SOL_IN_LAMPORTS));
    // Error 1 of the system program means insufficient funds.
    assertTrue(
        insufficientFunds.toString().contains("custom program error: 0x1"),
        insufficientFunds.toString());
    JsonNode account =
        client
            .call(
                "getAccountInfo",
                payee.toString(),
                Map.of("encoding", "base64", "commitment", "processed"))
            .path("value");
    // The owner is the system program.
    assertEquals("11111111111111111111111111111111", account.path("owner").asText());
    assertEquals(ONE_SOL_IN_LAMPORTS, account.path("lamports").asLong());
  }

  @Test
  void reportsAndChargesPriorityFeesInEveryVersion() throws RpcException {
    TransactionSigner payer = fundedPayer();
    Hash blockhash = rpc.latestBlockhash("processed").blockhash();
    MessageBuilder builder =
        new MessageBuilder(payer.pubkey())
            .add(ComputeBudgetProgram.setComputeUnitLimit(200_000))
            .add(ComputeBudgetProgram.setComputeUnitPrice(1_000_000));
    OptionalInt unset = OptionalInt.empty();
    var config = TransactionConfig.of(OptionalLong.of(77), unset, unset, unset);
    Map<Message, Long> fees =
        Map.of(
            builder.buildLegacy(blockhash), 205_000L,
            builder.buildV0(blockhash), 205_000L,
            builder.buildV1(blockhash, config), 5_077L);
    for (var expected : fees.entrySet()) {
      long fee = expected.getValue();
      Transaction transaction = Transaction.sign(expected.getKey(), List.of(payer));
      assertEquals(fee, feeForMessage(transaction.message()).asLong());
      assertEquals(fee, simulate(transaction).path("fee").asLong());
      long before = processedBalance(payer.pubkey());
      cluster.awaitBlockWith(send(transaction));
      assertEquals(before - fee, processedBalance(payer.pubkey()));
    }

    Message unaffordable =
        new MessageBuilder(payer.pubkey())
            .add(ComputeBudgetProgram.setComputeUnitLimit(1_400_000))
            .add(ComputeBudgetProgram.setComputeUnitPrice(-1))
            .buildLegacy(blockhash);
    assertEquals("18446744073709551615", feeForMessage(unaffordable).asText());
    RpcException preflight =
        assertThrows(
            RpcException.class, () -> send(Transaction.sign(unaffordable, List.of(payer))));
    assertTrue(preflight.toString().contains("Insufficient funds for fee"), preflight.toString());
    builder.add(ComputeBudgetProgram.setComputeUnitPrice(1));
    assertTrue(feeForMessage(builder.buildLegacy(blockhash)).isNull(), "a duplicate instruction");
  }

  @Test
  void servesLookupTablesAndLoadsTheirAddresses() throws RpcException {
    TransactionSigner payer = fundedPayer();
    Pubkey payee = Keypair.generate().publicKey();
    Pubkey reference = Keypair.generate().publicKey();
    var table = new AddressTable(createTable(payer), List.of(reference, payee));
    Transaction transfer =
        Transaction.sign(
            new MessageBuilder(payer.pubkey())
                .add(SystemProgram.transfer(payer.pubkey(), payee, 1_000_000, reference))
                .addLookupTable(table)
                .buildV0(rpc.latestBlockhash("processed").blockhash()),
            List.of(payer));
    RpcException tooEarly = assertThrows(RpcException.class, () -> send(transfer));
    assertTrue(tooEarly.toString().contains("uses an invalid index"), tooEarly.toString());

    var extend = new WireWriter(new byte[76]).u32(2).u64(2);
    table.addresses().forEach(address -> extend.bytes(address.bytes()));
    cluster.awaitBlockWith(send(tableTransaction(payer, table.key(), extend)));
    assertEquals(List.of(table), rpc.addressTables(List.of(table.key())));
    assertEquals(
        "{\"writable\":[\"%s\"],\"readonly\":[\"%s\"]}".formatted(payee, reference),
        simulate(transfer).path("loadedAddresses").toString());
    cluster.awaitBlockWith(send(transfer));
    assertEquals(1_000_000, processedBalance(payee));
  }

  /// Creates a table with the highest bump seed that the program accepts.
  private Pubkey createTable(TransactionSigner payer) throws RpcException {
    long slot = client.call("getSlot", Map.of("commitment", "processed")).asLong();
    for (int bump = 255; bump >= 0; bump--) {
      var seeds = new WireWriter(new byte[94]).bytes(payer.pubkey().bytes()).u64(slot).u8(bump);
      seeds.bytes(WellKnownPrograms.ADDRESS_LOOKUP_TABLE.bytes());
      seeds.bytes("ProgramDerivedAddress".getBytes(StandardCharsets.US_ASCII));
      Pubkey table = Pubkey.of(Digests.sha256().digest(seeds.toByteArray()));
      Transaction create =
          tableTransaction(payer, table, new WireWriter(new byte[13]).u32(0).u64(slot).u8(bump));
      if (simulate(create).path("err").isNull()) {
        cluster.awaitBlockWith(send(create));
        return table;
      }
    }
    throw new AssertionError("no bump seed was accepted");
  }

  private Transaction tableTransaction(TransactionSigner payer, Pubkey table, WireWriter data)
      throws RpcException {
    AccountMeta signer = AccountMeta.writableSigner(payer.pubkey());
    return sign(
        payer,
        new Instruction(
            WellKnownPrograms.ADDRESS_LOOKUP_TABLE,
            List.of(AccountMeta.writable(table), signer, signer),
            Octets.of(data.toByteArray())));
  }

  @Test
  void simulatingInvalidBase58IsAnInvalidParamsError() {
    RpcException error =
        assertThrows(RpcException.class, () -> client.call("simulateTransaction", "0OIl"));
    // -32602 is the JSON-RPC code for invalid parameters.
    assertEquals(-32602, error.code(), error.toString());
    assertTrue(error.detail().startsWith("invalid base58 encoding"), error.toString());
  }

  /// Replays the recorded calls whose outcome does not depend on the cluster's state.
  @Test
  void acceptsAndRefusesTheSameParametersAsAgave() throws IOException {
    cluster.awaitBlock();
    int refusals = 0;
    for (RecordedExchange agave : RecordedExchange.all()) {
      JsonNode error = agave.response().path("error");
      int expected = error.path("code").asInt();
      boolean dependsOnState =
          agave.name().contains("own_identity")
              || (agave.method().equals("sendTransaction") && expected != -32602);
      if (dependsOnState || agave.localnetDiffers()) {
        continue;
      }
      int actual = 0;
      try {
        if (client.forward(agave.method(), agave.params(), IntNode.valueOf(1))
            instanceof RpcResponse.Streamed(InputStream body)) {
          body.close();
        }
      } catch (RpcException e) {
        actual = e.code();
        refusals++;
      }
      assertEquals(expected, actual, agave::toString);
    }
    assertTrue(refusals > 0);
  }

  @Test
  void countsTheTransactionsOfTheChain() throws RpcException {
    cluster.awaitBlock();
    Map<String, String> processed = Map.of("commitment", "processed");
    long before = client.call("getEpochInfo", processed).path("transactionCount").asLong(-1);
    JsonNode airdrop =
        client.call(
            "requestAirdrop", Keypair.generate().publicKey().toString(), ONE_SOL_IN_LAMPORTS);
    cluster.awaitBlockWith(Signature.fromBase58(airdrop.asText()));
    assertTrue(client.call("getEpochInfo", processed).path("transactionCount").asLong(-1) > before);
    assertEquals(0, cluster.localnet().view().transactionCount(0));
  }

  private long processedBalance(Pubkey key) throws RpcException {
    return client
        .call("getBalance", key.toString(), Map.of("commitment", "processed"))
        .path("value")
        .asLong();
  }

  private Signature sendTransfer(TransactionSigner from, Pubkey to, long lamports)
      throws RpcException {
    return send(sign(from, SystemProgram.transfer(from.pubkey(), to, lamports)));
  }

  private Transaction sign(TransactionSigner payer, Instruction instruction) throws RpcException {
    return Transaction.sign(
        new MessageBuilder(payer.pubkey())
            .add(instruction)
            .buildLegacy(rpc.latestBlockhash("processed").blockhash()),
        List.of(payer));
  }

  private TransactionSigner fundedPayer() throws RpcException {
    cluster.awaitBlock();
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    JsonNode airdrop =
        client.call("requestAirdrop", payer.pubkey().toString(), ONE_SOL_IN_LAMPORTS);
    cluster.awaitBlockWith(Signature.fromBase58(airdrop.asText()));
    return payer;
  }

  private JsonNode feeForMessage(Message message) throws RpcException {
    return client
        .call("getFeeForMessage", Base64.getEncoder().encodeToString(message.toByteArray()))
        .path("value");
  }

  private JsonNode simulate(Transaction transaction) throws RpcException {
    return client
        .call(
            "simulateTransaction",
            Base64.getEncoder().encodeToString(transaction.toByteArray()),
            Map.of("encoding", "base64", "commitment", "processed"))
        .path("value");
  }

  private Signature send(Transaction transaction) throws RpcException {
    String base64 = Base64.getEncoder().encodeToString(transaction.toByteArray());
    return Signature.fromBase58(
        client
            .call(
                "sendTransaction",
                base64,
                Map.of("encoding", "base64", "preflightCommitment", "processed"))
            .asText());
  }
}
