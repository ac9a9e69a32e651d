package org.vexor.gateway.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.gateway.config.ConfigKey;

/// Creates a proxy's configuration from a valid file, without the checks of the `node` module.
public final class ProxyConfigs {
  private ProxyConfigs() {}

  public static ProxyConfig read(Path file) throws IOException {
    JsonNode root = new TomlMapper().readTree(file.toFile());
    return ConfigKey.create(
        ProxyConfig.class,
        key -> {
          JsonNode value = root.at("/" + key.table().replace('.', '/') + "/" + key.name());
          var values = new ArrayList<Object>();
          if (value.isMissingNode()) {
            return Optional.empty();
          }
          for (JsonNode each : value.isArray() ? value : List.of(value)) {
            String text = each.asText();
            values.add(key.type() == Path.class ? file.resolveSibling(text) : key.parse(text));
          }
          return Optional.of(values);
        });
  }
}
