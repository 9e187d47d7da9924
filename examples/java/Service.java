// An HTTP service that registers with ClusterKit, follows its other instances, and routes requests by key.
// Usage: java Service.java HOST PORT
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.*;
import java.net.http.*;
import java.security.MessageDigest;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import java.util.regex.Pattern;

public class Service {
  static final String SERVICE = "greeter";
  static final String FORWARDED = "X-Greeter-Forwarded";
  static final String TOKEN = env("CLUSTERKIT_TOKEN", "");
  // The first address is the node next to this program. The instance is registered there.
  static final List<String> NODES = Arrays.stream(env("CLUSTERKIT_ADDRESS", "127.0.0.1:8080").split(","))
      .map(address -> (address.contains("://") ? "" : "http://") + address.trim()).toList();
  static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  record Response(int status, String text, String cluster, long index) {}

  static String host, port, id, instanceUrl;
  static volatile String ownNode = "", registeredCluster = "";
  static volatile boolean stopping;
  // Each of these is replaced as a whole, so that requests read them without a lock.
  static volatile List<Json> instances = List.of();
  static volatile Map<String, Json> partitions = Map.of();

  public static void main(String[] args) throws InterruptedException {
    if (args.length != 2 || !args[1].matches("[1-9]\\d*")) {
      System.err.println("usage: java Service.java HOST PORT");
      System.exit(2);
    }
    host = args[0];
    port = args[1];
    id = host + ":" + port;
    instanceUrl = NODES.get(0) + "/v1/services/" + SERVICE + "/" + encode(id);
    System.setProperty("sun.net.httpserver.nodelay", "true"); // Otherwise each response takes 40 ms.
    try {
      var server = HttpServer.create(new InetSocketAddress(host, Integer.parseInt(port)), 0);
      server.createContext("/", Service::handle);
      server.setExecutor(Executors.newCachedThreadPool());
      server.start();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        deregister();
        server.stop(1); // Requests in progress get one second to finish.
      }));
      register();
    } catch (Exception error) {
      warn("cannot start " + id + " with the node " + NODES.get(0), error);
      System.exit(1);
    }
    var followers = Executors.newCachedThreadPool();
    followers.submit(() -> follow("/v1/services/" + SERVICE + "?passing=true&",
        body -> instances = body.get("instances").items()));
    followers.submit(() -> follow("/v1/map?", body -> {
      // Unless the response is the full map, it has only the partitions that have changed.
      var next = new HashMap<String, Json>(body.get("full").text().equals("true") ? Map.of() : partitions);
      next.putAll(body.get("cluster").get("partition_map").get("partitions").fields());
      partitions = next;
    }));
    while (!stopping) {
      report();
      Thread.sleep(1000);
    }
  }

  // Registration and deregistration are synchronized, so that no registration follows the deregistration.
  static synchronized void register() throws Exception {
    if (stopping) return;
    var response = call("PUT", instanceUrl, """
        {"address": "%s", "port": %s,
         "checks": [{"ttl": "10s", "status": "passing", "deregister_after": "1m"}]}
        """.formatted(host, port));
    ownNode = Json.parse(response.text()).get("node").text();
    registeredCluster = response.cluster();
    call("POST", ownUrl("/pass"), ""); // A check that existed before keeps its status until a report.
  }

  // Registers again if the node has lost the instance (404), if another node may have replaced it (503), or
  // if a restore may have brought back an older instance.
  static void report() {
    try {
      var response = call("POST", ownUrl("/pass"), "", 404, 503);
      if (response.status() != 200 || !response.cluster().equals(registeredCluster)) register();
    } catch (Exception error) {
      warn("cannot report to " + NODES.get(0), error);
    }
  }

  static synchronized void deregister() {
    stopping = true;
    try {
      if (!ownNode.isEmpty()) call("DELETE", ownUrl(""), "", 404);
    } catch (Exception error) {
      warn("cannot deregister at " + NODES.get(0), error);
    }
  }

  // With ?node=, a request cannot reach another machine's instance with the same ID.
  static String ownUrl(String suffix) {
    return instanceUrl + suffix + "?node=" + encode(ownNode);
  }

  // Long-polls a path forever, and passes each response to `apply`. After a failure, it tries the next node.
  static Void follow(String path, Consumer<Json> apply) throws InterruptedException {
    String since = "", cluster = "";
    long index = 0;
    for (int node = 0; ; ) {
      try {
        var request = toNode(NODES.get(node) + path + "wait=5s" + since);
        // With these headers, a node refuses if it belongs to another cluster, or a restore left it behind.
        if (!cluster.isEmpty()) {
          request.headers("X-ClusterKit-Cluster", cluster, "X-ClusterKit-Seen-Index", "" + index);
        }
        var response = send(request, 8);
        if (response.status() != 200) throw new IOException(response.status() + " " + response.text());
        if (response.cluster().equals(cluster) && response.index() < index) {
          throw new IOException("the node lags behind");
        }
        var body = Json.parse(response.text());
        apply.accept(body);
        since = "&since=" + body.get("cursor").text();
        cluster = response.cluster();
        index = response.index();
      } catch (Exception error) {
        warn("cannot follow " + NODES.get(node) + path.split("\\?")[0], error);
        node = (node + 1) % NODES.size();
        Thread.sleep(500);
      }
    }
  }

  static void handle(HttpExchange exchange) throws IOException {
    String url = exchange.getRequestURI().toString();
    boolean isForwarded = exchange.getRequestHeaders().containsKey(FORWARDED);
    var response = exchange.getRequestMethod().equals("GET") && url.matches("/\\?key=[!-%'-~]*")
        ? route(URLDecoder.decode(url.substring(6), UTF_8), isForwarded)
        : new Response(400, "expected GET /?key=KEY, with a percent-encoded key\n", "", 0);
    try (exchange) {
      byte[] body = response.text().getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(response.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  // Tries the key's primary first, and then its replicas.
  static Response route(String key, boolean isForwarded) {
    // Two instances may briefly disagree about the owners, so a request is forwarded at most once.
    if (isForwarded) return greet(key);
    for (String node : owners(key)) {
      var owner = instances.stream().filter(one -> one.get("node").text().equals(node))
          .findFirst().orElse(null);
      if (owner == null) continue;
      if (node.equals(ownNode) && owner.get("id").text().equals(id)) return greet(key);
      String address = owner.get("address").text();
      address = (address.contains(":") ? "[" + address + "]" : address) + ":" + owner.get("port").text();
      try {
        var url = URI.create("http://" + address + "/?key=" + encode(key));
        return send(HttpRequest.newBuilder(url).header(FORWARDED, "true"), 2);
      } catch (Exception error) {
        warn("cannot forward to " + address, error);
      }
    }
    return new Response(503, "no owner of this key has a reachable instance\n", "", 0);
  }

  // Your application's work goes here.
  static Response greet(String key) {
    return new Response(200, "Hello " + key + ", from " + id + "\n", "", 0);
  }

  static List<String> owners(String key) {
    var map = partitions;
    if (map.isEmpty()) return List.of();
    var partition = map.get("partition-" + new BigInteger(1, md5(key), 0, 4).longValue() % map.size());
    var nodes = new ArrayList<>(List.of(partition.get("primary_node").text()));
    for (Json replica : partition.get("replica_nodes").items()) nodes.add(replica.text());
    return nodes;
  }

  static byte[] md5(String key) {
    try {
      return MessageDigest.getInstance("MD5").digest(key.getBytes(UTF_8));
    } catch (java.security.NoSuchAlgorithmException error) {
      throw new IllegalStateException(error);
    }
  }

  // Sends a request to a node. It throws unless the status is 200 or is listed in `allow`.
  static Response call(String method, String url, String body, Integer... allow) throws Exception {
    var response = send(toNode(url).method(method, HttpRequest.BodyPublishers.ofString(body)), 3);
    if (response.status() == 200 || List.of(allow).contains(response.status())) return response;
    throw new IOException(response.status() + " " + response.text());
  }

  static HttpRequest.Builder toNode(String url) {
    var request = HttpRequest.newBuilder(URI.create(url)).header("Content-Type", "application/json");
    return TOKEN.isEmpty() ? request : request.header("Authorization", "Bearer " + TOKEN);
  }

  // HttpRequest's own timeout would not cover the response's body.
  static Response send(HttpRequest.Builder request, int timeoutSeconds) throws Exception {
    var pending = HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString(UTF_8));
    try {
      var response = pending.get(timeoutSeconds, TimeUnit.SECONDS);
      return new Response(response.statusCode(), response.body(),
          response.headers().firstValue("X-ClusterKit-Cluster").orElse(""),
          response.headers().firstValueAsLong("X-ClusterKit-Index").orElse(0));
    } finally {
      pending.cancel(true);
    }
  }

  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  static String env(String name, String fallback) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? fallback : value;
  }

  static void warn(String what, Exception error) {
    System.err.println(what + ": " + (error instanceof ExecutionException ? error.getCause() : error));
  }

  // A JSON value. Strings, numbers and booleans have a `text`, arrays have `items`, and objects have
  // `fields`. Replace it with your project's JSON library.
  record Json(String text, List<Json> items, Map<String, Json> fields) {
    static final Pattern TOKENS = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\w.+-]+|\\S");
    static final Pattern LITERAL =
        Pattern.compile("true|false|null|-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");

    Json get(String name) {
      return Objects.requireNonNull(fields.get(name), () -> "missing JSON field " + name);
    }

    static Json parse(String source) {
      var tokens = new ArrayDeque<>(TOKENS.matcher(source).results().map(token -> token.group()).toList());
      Json value = read(tokens);
      require(tokens.isEmpty());
      return value;
    }

    static Json read(Deque<String> tokens) {
      String token = tokens.remove();
      if (!token.equals("[") && !token.equals("{")) {
        String text = LITERAL.matcher(token).matches() ? token : unquote(token);
        return new Json(token.equals("null") ? null : text, List.of(), Map.of());
      }
      var value = new Json(null, new ArrayList<>(), new HashMap<>());
      for (boolean first = true; !tokens.element().equals(token.equals("[") ? "]" : "}"); first = false) {
        require(first || tokens.remove().equals(","));
        if (token.equals("[")) {
          value.items.add(read(tokens));
        } else {
          String name = unquote(tokens.remove());
          require(tokens.remove().equals(":"));
          value.fields.put(name, read(tokens));
        }
      }
      tokens.remove();
      return value;
    }

    static String unquote(String token) {
      require(token.length() > 1 && token.startsWith("\""));
      var text = new StringBuilder();
      for (int i = 1; i < token.length() - 1; i++) {
        if (token.charAt(i) != '\\') {
          text.append(token.charAt(i));
        } else if (token.charAt(++i) == 'u') {
          text.append((char) HexFormat.fromHexDigits(token, i + 1, i + 5));
          i += 4;
        } else {
          text.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(token.charAt(i))));
        }
      }
      return text.toString();
    }

    static void require(boolean isValid) {
      if (!isValid) throw new IllegalArgumentException("malformed JSON");
    }
  }
}
