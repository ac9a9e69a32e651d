package org.vexor.serve.stream;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.vexor.proto.SubscribeRequest;

/// The request with which a published Yellowstone client starts a subscription.
///
/// @param name one of [ClientApplications#NAMES]
record RecordedRequest(String name, String userAgent, SubscribeRequest request) {
  /// The recording, relative to the module's directory, with one request on each line.
  static final Path FILE =
      Path.of("src/test/resources/org/vexor/serve/stream/yellowstone-requests.txt");

  static List<RecordedRequest> readAll() throws IOException {
    List<RecordedRequest> requests = new ArrayList<>();
    for (String line : Files.readAllLines(FILE)) {
      String[] parts = line.split(" ", 3);
      requests.add(
          new RecordedRequest(
              parts[0], parts[2], SubscribeRequest.parseFrom(HexFormat.of().parseHex(parts[1]))));
    }
    return requests;
  }

  String toLine() {
    return name + " " + HexFormat.of().formatHex(request.toByteArray()) + " " + userAgent;
  }
}
