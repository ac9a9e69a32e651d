package org.vexor.examples;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocksMeta;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateBlockMeta;
import org.vexor.proto.SubscribeUpdateTransactionInfo;
import org.vexor.solana.Base58;

/// Stores the finalized transactions of one program in PostgreSQL, exactly once. A block's rows and
/// the checkpoint are committed together, and every subscription starts at the checkpoint.
public final class PostgresIndexer {
  private static final String USAGE =
      "usage: PostgresIndexer GRPC_URL JDBC_URL PROGRAM FIRST_SLOT (environment: X_TOKEN, PGPASSWORD)";

  private static final String SCHEMA =
      """
      CREATE TABLE IF NOT EXISTS checkpoints (
        program text PRIMARY KEY, next_slot bigint NOT NULL, blockhash text NOT NULL DEFAULT '');
      CREATE TABLE IF NOT EXISTS transactions (
        program text, slot bigint, index bigint, signature text NOT NULL, protobuf bytea NOT NULL,
        PRIMARY KEY (program, slot, index));
      CREATE TABLE IF NOT EXISTS gaps (
        program text, first_slot bigint, last_slot bigint NOT NULL, PRIMARY KEY (program, first_slot))
      """;

  /// A node that sends no block for this long is left, so that a load balancer selects another. A
  /// node waits up to 60 s for repair or a lookup table.
  private static final Duration BLOCK_TIMEOUT = Duration.ofSeconds(75);

  /// A gap is accepted after this many reports, since another node may have the blocks.
  private static final int GAP_REPORTS = 6;

  private static final Pattern END_OF_GAP = Pattern.compile("continue with from_slot (\\d+)");

  /// Errors that a retry cannot fix.
  private static final Set<Status.Code> FATAL =
      Set.of(
          Status.Code.DATA_LOSS,
          Status.Code.INVALID_ARGUMENT,
          Status.Code.UNAUTHENTICATED,
          Status.Code.UNIMPLEMENTED);

  private final URI node;
  private final String jdbcUrl;
  private final String program;
  private final long firstSlot;

  /// The slot after the gap, from each report since the last block.
  private final List<Long> slotsAfterGap = new ArrayList<>();

  /// The slot after the last gap that was accepted.
  private long skipToSlot;

  /// @param blockhash of the block before `nextSlot`; empty before the first block
  private record Checkpoint(long nextSlot, String blockhash) {
    /// The last stored block is requested again, to compare its hash.
    long fromSlot() {
      return blockhash.isEmpty() ? nextSlot : nextSlot - 1;
    }

    /// Whether a block is on another chain than the stored ones, as after a cluster restart.
    boolean contradicts(SubscribeUpdateBlockMeta block) {
      return block.getSlot() < nextSlot
          ? !block.getBlockhash().equals(blockhash)
          : !blockhash.isEmpty() && block.getParentSlot() < nextSlot - 1;
    }
  }

  private PostgresIndexer(URI node, String jdbcUrl, String program, long firstSlot) {
    this.node = node;
    this.jdbcUrl = jdbcUrl;
    this.program = program;
    this.firstSlot = firstSlot;
  }

  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 4
        || !arguments[0].matches("https?://[^/]+:\\d+/?")
        || !arguments[3].matches("\\d{1,18}")) {
      System.err.println(USAGE);
      System.exit(2);
    }
    new PostgresIndexer(
            URI.create(arguments[0]), arguments[1], arguments[2], Long.parseLong(arguments[3]))
        .run();
    System.exit(1);
  }

  /// Reconnects to both servers after any failure. Returns only if a retry cannot help.
  private void run() throws InterruptedException {
    while (true) {
      ManagedChannel channel = connectToNode();
      try (Connection database = connectToDatabase()) {
        follow(channel, database);
      } catch (SQLException e) {
        System.err.println("database: " + e.getMessage());
      } catch (TimeoutException e) {
        System.err.println(node + ": " + e.getMessage());
      } catch (StatusException e) {
        System.err.println(
            node + ": " + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        if (FATAL.contains(e.getStatus().getCode())) {
          return;
        }
        noteGap(e.getStatus());
      } finally {
        channel.shutdownNow();
      }
      Thread.sleep(1_000);
    }
  }

  private void noteGap(Status status) {
    Matcher end = END_OF_GAP.matcher(String.valueOf(status.getDescription()));
    if (end.find()) {
      slotsAfterGap.add(Long.parseLong(end.group(1)));
      if (slotsAfterGap.size() == GAP_REPORTS) {
        skipToSlot = slotsAfterGap.stream().min(Long::compare).orElseThrow();
        slotsAfterGap.clear();
      }
    }
  }

  private void follow(ManagedChannel channel, Connection database)
      throws SQLException, StatusException, TimeoutException, InterruptedException {
    Checkpoint checkpoint = readCheckpoint(database);
    var call = GeyserGrpc.newBlockingV2Stub(channel).subscribe();
    long deadlineNs = System.nanoTime() + BLOCK_TIMEOUT.toNanos();
    List<SubscribeUpdateTransactionInfo> transactions = new ArrayList<>();
    try {
      long fromSlot = Math.max(checkpoint.fromSlot(), skipToSlot);
      call.write(request(fromSlot), BLOCK_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      SubscribeUpdate update;
      while ((update = call.read(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) != null) {
        if (update.hasTransaction()) {
          transactions.add(update.getTransaction().getTransaction());
        } else if (update.hasBlockMeta()) { // follows the block's last transaction
          if (update.getBlockMeta().getSlot() >= checkpoint.nextSlot()) { // not the repeated block
            slotsAfterGap.clear();
          }
          checkpoint = store(database, checkpoint, update.getBlockMeta(), transactions);
          transactions.clear();
          deadlineNs = System.nanoTime() + BLOCK_TIMEOUT.toNanos();
        }
      }
    } catch (TimeoutException _) {
      throw new TimeoutException(
          "no finalized block from slot %d on for %d s; compare with the Finality row of vexor status"
              .formatted(checkpoint.nextSlot(), BLOCK_TIMEOUT.toSeconds()));
    }
  }

  private SubscribeRequest request(long fromSlot) {
    return SubscribeRequest.newBuilder()
        .setCommitment(CommitmentLevel.FINALIZED)
        .setFromSlot(fromSlot)
        .putTransactions(
            "program",
            SubscribeRequestFilterTransactions.newBuilder().addAccountInclude(program).build())
        .putBlocksMeta("blocks", SubscribeRequestFilterBlocksMeta.getDefaultInstance())
        .build();
  }

  private Checkpoint readCheckpoint(Connection database) throws SQLException {
    execute(database, SCHEMA);
    execute(
        database,
        "INSERT INTO checkpoints VALUES (?, ?) ON CONFLICT DO NOTHING",
        program,
        firstSlot);
    try (var query =
            prepare(
                database,
                "SELECT next_slot, blockhash FROM checkpoints WHERE program = ?",
                program);
        ResultSet row = query.executeQuery()) {
      row.next();
      var checkpoint = new Checkpoint(row.getLong(1), row.getString(2));
      database.commit();
      return checkpoint;
    }
  }

  private Checkpoint store(
      Connection database,
      Checkpoint previous,
      SubscribeUpdateBlockMeta block,
      List<SubscribeUpdateTransactionInfo> transactions)
      throws SQLException, StatusException {
    if (previous.contradicts(block)) {
      throw Status.DATA_LOSS
          .withDescription(
              "slot %d is on another chain than the stored blocks; use a new database"
                  .formatted(block.getSlot()))
          .asException();
    }
    long nextSlot = previous.nextSlot();
    if (block.getSlot() < nextSlot) {
      return previous;
    }
    var next = new Checkpoint(block.getSlot() + 1, block.getBlockhash());
    String advance =
        "UPDATE checkpoints SET next_slot = ?, blockhash = ? WHERE program = ? AND next_slot = ?";
    if (execute(database, advance, next.nextSlot(), next.blockhash(), program, nextSlot) != 1) {
      throw new SQLException("another indexer has moved the checkpoint");
    }
    if (block.getParentSlot() >= nextSlot) { // the parent was not stored
      execute(
          database, "INSERT INTO gaps VALUES (?, ?, ?)", program, nextSlot, block.getParentSlot());
    }
    try (var insert =
        database.prepareStatement("INSERT INTO transactions VALUES (?, ?, ?, ?, ?)")) {
      for (SubscribeUpdateTransactionInfo transaction : transactions) {
        insert.setString(1, program);
        insert.setLong(2, block.getSlot());
        insert.setLong(3, transaction.getIndex());
        insert.setString(4, Base58.encode(transaction.getSignature().toByteArray()));
        insert.setBytes(5, transaction.getTransaction().toByteArray());
        insert.addBatch();
      }
      insert.executeBatch();
    }
    database.commit();
    return next;
  }

  private static int execute(Connection database, String sql, Object... parameters)
      throws SQLException {
    try (var statement = prepare(database, sql, parameters)) {
      return statement.executeUpdate();
    }
  }

  private static PreparedStatement prepare(Connection database, String sql, Object... parameters)
      throws SQLException {
    PreparedStatement statement = database.prepareStatement(sql);
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
    return statement;
  }

  private Connection connectToDatabase() throws SQLException {
    var properties = new Properties();
    properties.setProperty("socketTimeout", "60"); // seconds
    // The server releases the locks of an indexer whose host has vanished within a transaction.
    properties.setProperty("options", "-c idle_in_transaction_session_timeout=60s");
    String password = System.getenv("PGPASSWORD");
    if (password != null) {
      properties.setProperty("password", password.replaceFirst("\\R+\\z", ""));
    }
    Connection database = DriverManager.getConnection(jdbcUrl, properties);
    database.setAutoCommit(false);
    return database;
  }

  private ManagedChannel connectToNode() {
    var headers = new Metadata();
    String token = System.getenv("X_TOKEN");
    if (token != null) {
      headers.put(Metadata.Key.of("x-token", Metadata.ASCII_STRING_MARSHALLER), token.strip());
    }
    return Grpc.newChannelBuilderForAddress(
            node.getHost(),
            node.getPort(),
            node.getScheme().equals("https")
                ? TlsChannelCredentials.create()
                : InsecureChannelCredentials.create())
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .build();
  }
}
