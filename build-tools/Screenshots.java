import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// Takes screenshots of a dashboard in headless Chromium, at three widths and in both themes: `java
/// -cp 'node/target/lib/*' build-tools/Screenshots.java URL DIRECTORY NAME`. It fails if the page
/// logs an error, shows no live panel, overflows its window, or first paints after more than 500
/// ms. It speaks the DevTools protocol, which is JSON over a WebSocket.
public final class Screenshots implements WebSocket.Listener, AutoCloseable {
  private static final int[] WIDTHS = {390, 1280, 2560};
  private static final List<String> THEMES = List.of("light", "dark");
  private static final JsonMapper JSON = new JsonMapper();

  private final Path profile = Files.createTempDirectory("screenshots");
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<Integer, CompletableFuture<JsonNode>> pendingCalls = new ConcurrentHashMap<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final StringBuilder parts = new StringBuilder();
  private final Process browser;
  private final WebSocket socket;
  private String session = "";
  private int calls;

  private Screenshots() throws Exception {
    var command =
        new ArrayList<>(
            List.of(
                "chromium",
                "--headless",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync"));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox");
    }
    command.add("about:blank");
    browser =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(profile.resolve("log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(browser::destroyForcibly));
    Path port = profile.resolve("DevToolsActivePort");
    for (int attempt = 0;
        attempt < 600 && !(Files.exists(port) && Files.readAllLines(port).size() == 2);
        attempt++) {
      Thread.sleep(50);
    }
    List<String> lines = Files.readAllLines(port);
    socket =
        http.newWebSocketBuilder()
            .buildAsync(URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1)), this)
            .join();
    String target =
        call("Target.createTarget", Map.of("url", "about:blank")).path("targetId").asText();
    session =
        call("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
            .path("sessionId")
            .asText();
    for (String domain : List.of("Page", "Runtime", "Log")) {
      call(domain + ".enable", Map.of());
    }
  }

  private JsonNode call(String method, Map<String, Object> parameters) throws Exception {
    int id = ++calls;
    ObjectNode request = JSON.createObjectNode().put("id", id).put("method", method);
    request.set("params", JSON.valueToTree(parameters));
    if (!session.isEmpty()) {
      request.put("sessionId", session);
    }
    var response = new CompletableFuture<JsonNode>();
    pendingCalls.put(id, response);
    socket.sendText(request.toString(), true).join();
    JsonNode got = response.get(60, TimeUnit.SECONDS);
    if (got.has("error")) {
      throw new IOException(method + ": " + got.path("error"));
    }
    return got.path("result");
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
    parts.append(text);
    if (last) {
      try {
        JsonNode message = JSON.readTree(parts.toString());
        String method = message.path("method").asText();
        if (message.has("id")) {
          pendingCalls.remove(message.path("id").asInt()).complete(message);
        } else if (method.equals("Runtime.exceptionThrown")
            || method.equals("Log.entryAdded")
                && message.at("/params/entry/level").asText().equals("error")) {
          errors.add(message.path("params").toString());
        }
      } catch (IOException e) {
        errors.add(e.toString());
      }
      parts.setLength(0);
    }
    from.request(1);
    return null;
  }

  private JsonNode evaluate(String expression) throws Exception {
    return call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true))
        .at("/result/value");
  }

  private void size(int width, int height) throws Exception {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 500));
  }

  private void capture(String url, int width, String theme, Path file) throws Exception {
    size(width, width < 500 ? 844 : width * 9 / 16);
    call(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
    call("Page.navigate", Map.of("url", url));
    boolean isLive = false;
    for (int turn = 0; turn < 300 && !isLive; turn++) {
      Thread.sleep(100);
      isLive =
          evaluate("!!document.querySelector('#charts canvas, #nodes td, #startup li')")
              .asBoolean();
    }
    Thread.sleep(12_000); // Let the charts collect data.
    double paint =
        evaluate(
                "(performance.getEntriesByName('first-contentful-paint')[0] || {startTime:"
                    + " 1e9}).startTime")
            .asDouble();
    int over = evaluate("document.documentElement.scrollWidth - innerWidth").asInt();
    int height = evaluate("document.documentElement.scrollHeight").asInt();
    size(width, height);
    Thread.sleep(1_000);
    JsonNode picture = call("Page.captureScreenshot", Map.of("format", "png"));
    Files.write(file, Base64.getDecoder().decode(picture.path("data").asText()));
    System.out.printf("%s: first paint after %.0f ms%n", file, paint);
    if (!isLive || over > 0 || paint > 500) {
      errors.add(
          "%s: live %b, %d pixels too wide, first paint after %.0f ms"
              .formatted(file, isLive, over, paint));
    }
  }

  @Override
  public void close() throws Exception {
    browser.destroy();
    browser.waitFor();
    http.shutdownNow();
    try (var files = Files.walk(profile)) {
      for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[1]);
    Files.createDirectories(directory);
    try (var browser = new Screenshots()) {
      for (int width : WIDTHS) {
        for (String theme : THEMES) {
          browser.capture(
              arguments[0],
              width,
              theme,
              directory.resolve("%s-%d-%s.png".formatted(arguments[2], width, theme)));
        }
      }
      browser.errors.forEach(System.err::println);
      System.exit(browser.errors.isEmpty() ? 0 : 1);
    }
  }
}
