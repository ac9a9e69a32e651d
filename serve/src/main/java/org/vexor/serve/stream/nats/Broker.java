package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The operations that the NATS publisher performs on a JetStream stream. The methods block. After
/// an exception the caller must call [#disconnect] before it connects again. Not thread-safe.
public interface Broker {
  /// A message to publish.
  ///
  /// @param id the value of the `Nats-Msg-Id` header, by which the server detects duplicates
  @SuppressWarnings("ArrayRecordComponent") // never modified or compared
  record Message(String subject, String id, Map<String, String> headers, byte[] data) {}

  /// The server's acknowledgement or rejection of a message.
  sealed interface Ack {
    /// The stream has stored the message.
    ///
    /// @param sequence the message's sequence number; for a duplicate, that of the earlier copy
    record Stored(long sequence, boolean isDuplicate) implements Ack {}

    /// The message was rejected permanently, so sending it again would not help.
    record Refused(String reason) implements Ack {}
  }

  /// A stored message without its payload. The headers include [#MESSAGE_ID].
  record Envelope(long sequence, Map<String, String> headers) {
    /// The message ID; an empty string if the message has none.
    public String id() {
      return headers.getOrDefault(MESSAGE_ID, "");
    }
  }

  /// The state and configuration of the stream.
  ///
  /// @param lastSequence 0 in a new stream
  /// @param hasSizeLimit whether the number of bytes or messages is limited
  record StreamInfo(long firstSequence, long lastSequence, Instant created, boolean hasSizeLimit) {}

  /// The server does not let this user read the stream. The connection can still publish.
  final class ReadDeniedException extends IOException {
    public ReadDeniedException(String reason) {
      super(reason);
    }
  }

  /// The header by which the server detects duplicates.
  String MESSAGE_ID = "Nats-Msg-Id";

  /// Connects, and creates the stream if it is absent.
  void connect() throws IOException, InterruptedException;

  /// Labels the stream with the node's cluster, if necessary. Call before publishing a block.
  ///
  /// @param hasLiveBlock whether the node has received a block since it started
  void claim(boolean hasLiveBlock) throws IOException, InterruptedException;

  /// Sends messages in order, and then waits for the server's response to each.
  List<Ack> publish(List<Message> messages) throws IOException, InterruptedException;

  StreamInfo streamInfo() throws IOException;

  /// The first message of a subject at or after `sequence`; empty if there is none.
  Optional<Envelope> first(String subject, long sequence) throws IOException, InterruptedException;

  /// The last message of a subject; empty if there is none.
  Optional<Envelope> last(String subject) throws IOException, InterruptedException;

  /// Starts to follow the stream at `sequence`, until the connection is closed.
  ///
  /// @return how many messages the stream already has from there on
  long follow(long sequence) throws IOException, InterruptedException;

  /// The next message after [#follow], in stream order; empty if none arrives within the timeout,
  /// which may be zero.
  Optional<Envelope> next(Duration timeout) throws IOException, InterruptedException;

  void disconnect() throws InterruptedException;
}
