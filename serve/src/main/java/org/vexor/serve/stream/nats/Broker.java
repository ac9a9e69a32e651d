package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The operations on a JetStream stream that the publisher needs. They block, and after an
/// exception the caller disconnects. Not thread-safe.
public interface Broker {
  /// A message to publish.
  ///
  /// @param id the `Nats-Msg-Id`, by which the server drops duplicates
  @SuppressWarnings("ArrayRecordComponent") // never modified or compared
  record Message(String subject, String id, Map<String, String> headers, byte[] data) {}

  /// The server's acknowledgement or rejection of a message.
  sealed interface Ack {
    /// The stream has stored the message.
    ///
    /// @param sequence the message's sequence number; for a duplicate, that of the earlier copy
    record Stored(long sequence, boolean isDuplicate) implements Ack {}

    /// The message can never be stored.
    record Refused(String reason) implements Ack {}
  }

  /// Connects, and creates the stream if it is absent.
  void connect() throws IOException, InterruptedException;

  /// Publishes messages in order, and returns the server's response to each.
  List<Ack> publish(List<Message> messages) throws IOException, InterruptedException;

  /// The sequence number of the stream's latest message; 0 if there has been none.
  long lastSequence() throws IOException;

  /// The ID of the message with this sequence number; empty if the message was removed or cannot be
  /// read.
  Optional<String> idAt(long sequence) throws IOException;

  /// The value of the header `name` in the last message of a subject; empty if there is none.
  Optional<String> lastHeader(String subject, String name) throws IOException;

  void disconnect() throws InterruptedException;
}
