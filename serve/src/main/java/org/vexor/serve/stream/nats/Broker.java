package org.vexor.serve.stream.nats;

import java.io.IOException;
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

  /// Connects, and creates the stream if it is absent.
  void connect() throws IOException, InterruptedException;

  /// Publishes messages in order, and returns the server's response to each.
  List<Ack> publish(List<Message> messages) throws IOException, InterruptedException;

  /// The sequence number of the stream's latest message; 0 if the stream has never had a message.
  long lastSequence() throws IOException;

  /// The ID of the message with this sequence number; empty if the message was removed or cannot be
  /// read.
  Optional<String> idAt(long sequence) throws IOException;

  /// The value of the header `name` in the last message of a subject; empty if there is no such
  /// message or header, or if the message cannot be read.
  Optional<String> lastHeader(String subject, String name) throws IOException;

  void disconnect() throws InterruptedException;
}
