package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.vexor.base.text.UserFile;

/// Builds the JSON of the dashboard topic `disk`, which describes the file system of the ledger.
public final class DiskJson {
  private DiskJson() {}

  /// The total and free bytes of the file system that holds `directory`, or an `error` field if
  /// they cannot be read.
  public static ObjectNode of(Path directory) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    try {
      FileStore store = Files.getFileStore(directory);
      return json.put("totalBytes", store.getTotalSpace()).put("freeBytes", store.getUsableSpace());
    } catch (IOException e) {
      return json.put("error", UserFile.reason(e));
    }
  }
}
