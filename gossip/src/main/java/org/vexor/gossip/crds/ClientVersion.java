package org.vexor.gossip.crds;

import org.apiguardian.api.API;

/// The software version that a node advertises.
///
/// @param major u16
/// @param minor u16; the top two bits mark a pre-release, whose number is in `patch`
/// @param patch u16
/// @param commit the first four bytes of the commit hash
/// @param featureSet the first four bytes of the hash of all feature gates
/// @param client the client id; see [#clientName]
@API(status = API.Status.STABLE)
public record ClientVersion(
    int major, int minor, int patch, int commit, int featureSet, int client) {
  /// The version that Vexor advertises. Vexor has no assigned client id, so it uses 0x5658 (ASCII
  /// "VX"), which no other client uses.
  public static final ClientVersion VEXOR = new ClientVersion(0, 8, 0, 0, 0, 0x5658);

  /// Display names, indexed by client id.
  private static final String[] CLIENTS = {
    "Solana Labs", "Jito", "Frankendancer", "Agave", "Paladin", "Firedancer", "Agave BAM", "Sig"
  };

  /// Names in Agave's RPC responses, indexed by client id.
  private static final String[] CLIENT_IDS = {
    "SolanaLabs",
    "JitoLabs",
    "Frankendancer",
    "Agave",
    "AgavePaladin",
    "Firedancer",
    "AgaveBam",
    "Sig",
    "Rakurai",
    "HarmonicFiredancer",
    "HarmonicAgave",
    "HarmonicFrankendancer",
    "FireBAM",
    "Raiku"
  };

  private static final int PRE_RELEASE_SHIFT = 14;
  private static final int MINOR_MASK = (1 << PRE_RELEASE_SHIFT) - 1;
  private static final String[] PRE_RELEASES = {"", "rc", "beta", "alpha"};

  /// Returns the client's display name, or `client N` for an unknown id.
  public String clientName() {
    if (client == VEXOR.client) {
      return "Vexor";
    }
    return client < CLIENTS.length ? CLIENTS[client] : "client " + client;
  }

  /// Returns the client id as Agave's RPC formats it (solana-version client_ids.rs).
  public String clientId() {
    if (client == VEXOR.client) {
      return clientName();
    }
    return client < CLIENT_IDS.length ? CLIENT_IDS[client] : "Unknown(" + client + ")";
  }

  /// Returns `major.minor.patch`, or for a pre-release such as a beta, `major.minor.0-beta.patch`.
  public String number() {
    int stage = minor >>> PRE_RELEASE_SHIFT;
    int minorNumber = minor & MINOR_MASK;
    return stage == 0
        ? major + "." + minorNumber + "." + patch
        : major + "." + minorNumber + ".0-" + PRE_RELEASES[stage] + "." + patch;
  }
}
