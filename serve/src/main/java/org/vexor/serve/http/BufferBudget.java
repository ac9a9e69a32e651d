package org.vexor.serve.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Bounds the bytes that HTTP servers buffer, per connection and in total. When the total limit is
/// exceeded, the connections that buffer the most are closed, so that a client that does not read
/// cannot cause other clients to lose messages. Thread-safe.
final class BufferBudget {
  /// Added to the size of each written message, so that the number of small messages is bounded
  /// too.
  private static final int MESSAGE_OVERHEAD_BYTES = 256;

  /// The budget that all servers with the default limits share, since they share the memory.
  static final BufferBudget PROCESS = new BufferBudget(HttpLimits.DEFAULT);

  private final HttpLimits limits;
  private final Set<Account> accounts = new HashSet<>();
  private long totalBytes;

  BufferBudget(HttpLimits limits) {
    this.limits = limits;
  }

  /// Starts tracking the buffered bytes of a new connection. The returned account is removed when
  /// the connection closes.
  Account open(Channel channel, Refusals refusals) {
    var account = new Account(channel, refusals);
    synchronized (this) {
      accounts.add(account);
    }
    var _ = channel.closeFuture().addListener(_ -> remove(account));
    return account;
  }

  /// Stops tracking `account`. Returns false if it had already been removed.
  private synchronized boolean remove(Account account) {
    totalBytes -= account.bytes;
    account.bytes = 0;
    return accounts.remove(account);
  }

  /// The buffered bytes of one connection.
  final class Account {
    private final Channel channel;
    private final Refusals refusals;
    private long bytes;

    private Account(Channel channel, Refusals refusals) {
      this.refusals = refusals;
      this.channel = channel;
    }

    /// Adds `size` bytes to this account. If the account was already above the per-client limit,
    /// its connection is closed instead. Then, while the total limit is exceeded, the connection
    /// that buffers the most is closed.
    ///
    /// @return false if this connection is closed, possibly by this call
    boolean charge(long size) {
      boolean isOverClientLimit;
      boolean isOpen;
      List<Account> evicted = new ArrayList<>(0);
      synchronized (BufferBudget.this) {
        isOverClientLimit = bytes > limits.clientBufferBytes() && remove(this);
        if (accounts.contains(this)) {
          bytes += size;
          totalBytes += size;
        }
        while (totalBytes > limits.totalBufferBytes()) {
          evicted.add(
              Collections.max(accounts, Comparator.comparingLong(account -> account.bytes)));
          remove(evicted.getLast());
        }
        isOpen = accounts.contains(this);
      }
      if (isOverClientLimit) {
        refusals.disconnect(
            channel,
            Refusals.Limit.CLIENT_BUFFER,
            "it reads too slowly, and exceeds the limit of %d unsent bytes per client"
                .formatted(limits.clientBufferBytes()));
      }
      for (Account account : evicted) {
        account.refusals.disconnect(
            account.channel,
            Refusals.Limit.TOTAL_BUFFER,
            "it holds the largest share of the limit of %d buffered bytes for all clients"
                .formatted(limits.totalBufferBytes()));
      }
      return isOpen;
    }

    /// Subtracts `size` bytes that are no longer buffered.
    void release(long size) {
      synchronized (BufferBudget.this) {
        long releasedBytes = Math.min(size, bytes);
        bytes -= releasedBytes;
        totalBytes -= releasedBytes;
      }
    }

    /// Charges a message of about `size` bytes to this account, writes it, and releases the bytes
    /// when the write completes. If the connection is closed, `messageFactory` is not called and
    /// the returned future has failed.
    ChannelFuture write(long size, Supplier<Object> messageFactory) {
      long chargedBytes = size + MESSAGE_OVERHEAD_BYTES;
      return charge(chargedBytes)
          ? channel.writeAndFlush(messageFactory.get()).addListener(_ -> release(chargedBytes))
          : channel.newFailedFuture(new ClosedChannelException());
    }
  }
}
