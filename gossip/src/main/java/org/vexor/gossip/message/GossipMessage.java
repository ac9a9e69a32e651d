package org.vexor.gossip.message;

import java.util.List;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.filter.CrdsFilter;
import org.vexor.solana.Pubkey;

/// A gossip protocol message. Each packet carries one.
public sealed interface GossipMessage
    permits GossipMessage.PullRequest,
        GossipMessage.PullResponse,
        GossipMessage.Push,
        GossipMessage.Prune,
        Ping,
        Pong {
  /// Returns the identity that the sender claims.
  Pubkey from();

  /// Requests the values that the requester is missing in one partition of the table.
  ///
  /// @param caller the requester's contact info; the receiver must reject any other value type
  record PullRequest(CrdsFilter filter, CrdsValue caller) implements GossipMessage {
    @Override
    public Pubkey from() {
      return caller.data().owner();
    }
  }

  /// Values sent in response to a pull request.
  record PullResponse(Pubkey from, List<CrdsValue> values) implements GossipMessage {
    public PullResponse {
      values = List.copyOf(values);
    }
  }

  /// New values relayed by the sender, each signed by its owner.
  record Push(Pubkey from, List<CrdsValue> values) implements GossipMessage {
    public Push {
      values = List.copyOf(values);
    }
  }

  /// Asks the receiver to stop pushing the values of certain origins (the nodes that signed them)
  /// to the sender.
  record Prune(PruneData data) implements GossipMessage {
    @Override
    public Pubkey from() {
      return data.owner();
    }
  }
}
