package org.vexor.node.settings;

import java.util.Set;
import java.util.stream.Collectors;

/// A short `vexor.toml` table with the essential keys for one role of a host: node, MASQUE proxy or
/// aggregator.
public enum RoleTemplate {
  NODE(
      """
      [run]
      # mainnet, testnet, devnet or localnet. For another cluster set entrypoint and rpc.
      cluster = "testnet"
      #rpc = ["https://RPC_HOST"]
      # Create it with 'vexor keygen'. Default: a new identity at every start.
      #identity = "identity.json"
      ledger = "ledger"
      # Dashboard, metrics and health checks.
      metrics = "127.0.0.1:8080"
      #grpc = "127.0.0.1:9010"
      """),
  PROXY(
      """
      [proxy]
      # Any address other than loopback requires authentication.
      listen = "127.0.0.1:4443"
      # A file with lines of the form 'bearer NAME TOKEN'.
      #auth = "clients.txt"
      # A directory for a generated CA and certificate, or set cert and key.
      self_signed = "pki"
      #cert = "cert.pem"
      #key = "key.pem"
      metrics = "127.0.0.1:8081"
      """),
  AGGREGATOR(
      """
      [aggregate]
      # Any address other than loopback requires a token.
      listen = "127.0.0.1:9100"
      # Create each with 'openssl rand -hex 32'.
      #token = "report.token"
      #read_token = "read.token"
      #cert = "cert.pem"
      #key = "key.pem"
      state = "nodes.txt"
      """);

  /// The TOML text of the role's table, including its header.
  private final String table;

  RoleTemplate(String table) {
    this.table = table;
  }

  /// Returns the text of a configuration file that has the tables of `roles`.
  public static String of(Set<RoleTemplate> roles) {
    return "# 'vexor config init -' lists every key; 'vexor config check FILE' validates this file.\n\n"
        + roles.stream().map(role -> role.table).collect(Collectors.joining("\n"));
  }
}
