// An HTTP service that registers with ClusterKit, follows its other instances, and routes requests by key.
// Usage: java Service.java HOST PORT
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.*;
import java.nio.channels.SocketChannel;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.*;

public class Service {
  static final String SERVICE = "greeter";
  static final String FORWARDED = "X-Greeter-Forwarded";
  static final String TOKEN = env("CLUSTERKIT_TOKEN", "").trim();
  // The run identifies this process. Its deregistration then spares a successor, and ends no maintenance.
  static final String RUN = Long.toHexString(new SecureRandom().nextLong());
  // The first address is the node next to this program. The instance is registered there.
  static final List<String> NODES = Arrays.stream(env("CLUSTERKIT_ADDRESS", "127.0.0.1:8080").split(","))
      .map(address -> (address.contains("://") ? "" : "http://") + address.trim()).toList();
  static final ExecutorService THREADS = Executors.newCachedThreadPool();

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
    // By default, the JVM would use a name's former address for 30 seconds, which is longer than the TTL.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    try {
      var server = HttpServer.create(new InetSocketAddress(host, Integer.parseInt(port)), 0);
      server.createContext("/", Service::handle);
      server.setExecutor(THREADS);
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
    THREADS.submit(() -> follow("/v1/services/" + SERVICE + "?passing=true&",
        body -> instances = body.get("instances").items()));
    THREADS.submit(() -> follow("/v1/map?", body -> {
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
    } catch (Throwable error) {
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
        var headers = nodeHeaders();
        // With these headers, a node refuses if it belongs to another cluster, or a restore left it behind.
        if (!cluster.isEmpty()) {
          headers.putAll(Map.of("X-ClusterKit-Cluster", cluster, "X-ClusterKit-Seen-Index", "" + index));
        }
        var response = Http.send("GET", NODES.get(node) + path + "wait=5s" + since, headers, "", 8);
        if (response.status() != 200) throw new IOException(response.status() + " " + response.text());
        if (response.cluster().equals(cluster) && response.index() < index) {
          throw new IOException("the node lags behind");
        }
        var body = Json.parse(response.text());
        apply.accept(body);
        since = "&since=" + body.get("cursor").text();
        cluster = response.cluster();
        index = response.index();
      } catch (Throwable error) { // An Error, such as OutOfMemoryError, would end the loop silently.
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
    for (Json owner : owners(key)) {
      if (owner.get("node").text().equals(ownNode) && owner.get("id").text().equals(id)) return greet(key);
      String address = owner.get("address").text();
      address = (address.contains(":") ? "[" + address + "]" : address) + ":" + owner.get("port").text();
      try {
        String url = "http://" + address + "/?key=" + encode(key);
        return Http.send("GET", url, Map.of(FORWARDED, "true"), "", 2);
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

  // Returns the instances on the key's primary node, followed by those on its replicas.
  static List<Json> owners(String key) {
    var map = partitions;
    if (map.isEmpty()) return List.of();
    var partition = map.get("partition-" + new BigInteger(1, md5(key), 0, 4).longValue() % map.size());
    var nodes = new ArrayList<>(List.of(partition.get("primary_node").text()));
    for (Json replica : partition.get("replica_nodes").items()) nodes.add(replica.text());
    return nodes.stream()
        .flatMap(node -> instances.stream().filter(one -> one.get("node").text().equals(node))).toList();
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
    var response = Http.send(method, url, nodeHeaders(), body, 3);
    if (response.status() == 200 || List.of(allow).contains(response.status())) return response;
    throw new IOException(response.status() + " " + response.text());
  }

  static Map<String, String> nodeHeaders() {
    var headers = new HashMap<>(Map.of("Content-Type", "application/json", "X-ClusterKit-Run", RUN));
    if (!TOKEN.isEmpty()) headers.put("Authorization", "Bearer " + TOKEN);
    return headers;
  }

  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  static String env(String name, String fallback) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? fallback : value;
  }

  static void warn(String what, Throwable error) {
    System.err.println(what + ": " + (error instanceof ExecutionException ? error.getCause() : error));
  }

  // An HTTP client with one connection per request. The JDK's HttpClient refuses names such as shop_web_1,
  // and tries only the first address of a name. Replace this class with your project's HTTP library.
  static class Http {
    static final Set<InetSocketAddress> UNREACHABLE = ConcurrentHashMap.newKeySet();

    // The timeout covers everything from the name lookup to the end of the response.
    static Response send(String method, String link, Map<String, String> headers, String body, int seconds)
        throws Exception {
      if (!link.matches("https?://(\\[.+]|[^:/]+)(:\\d+)?/.*")) {
        throw new IOException("expected HOST:PORT or [IPV6]:PORT, optionally after http:// or https://");
      }
      URL url = URI.create(link).toURL();
      String host = url.getHost().replaceAll("^\\[|]$", "");
      int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
      var request = new StringBuilder(method + " " + url.getFile() + " HTTP/1.1\r\n");
      headers.forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
      request.append("Host: " + url.getAuthority() + "\r\nConnection: close\r\n");
      request.append("Content-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n" + body);
      Callable<Response> exchange = () -> {
        try (var plain = connect(host, port);
            var socket = url.getProtocol().equals("https") ? startTls(plain, host) : plain) {
          socket.getOutputStream().write(request.toString().getBytes(UTF_8));
          return parse(new String(socket.getInputStream().readAllBytes(), ISO_8859_1));
        }
      };
      return THREADS.invokeAny(List.of(exchange), seconds, TimeUnit.SECONDS);
    }

    // Tries each address of the host. Those that have failed before come last.
    static Socket connect(String host, int port) throws IOException {
      var addresses = Arrays.stream(InetAddress.getAllByName(host)).map(ip -> new InetSocketAddress(ip, port))
          .sorted(Comparator.comparing(UNREACHABLE::contains)).iterator();
      while (true) {
        var address = addresses.next();
        var socket = SocketChannel.open().socket(); // Unlike a plain Socket, it closes when `send` times out.
        try {
          socket.connect(address, addresses.hasNext() ? 500 : 0);
          UNREACHABLE.remove(address);
          return socket;
        } catch (IOException error) {
          socket.close();
          UNREACHABLE.add(address);
          if (!addresses.hasNext()) throw error;
        }
      }
    }

    // The JDK verifies the certificate and its name, but cannot match a name that has an underscore.
    static Socket startTls(Socket plain, String host) throws Exception {
      var factory = SSLContext.getDefault().getSocketFactory();
      var socket = (SSLSocket) factory.createSocket(plain, host, plain.getPort(), true);
      if (!host.contains("_")) {
        var parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        // The JDK sends a name to the server by itself only if the name has a dot.
        if (!host.matches(".*[.:].*")) parameters.setServerNames(List.of(new SNIHostName(host)));
        socket.setSSLParameters(parameters);
        return socket;
      }
      socket.startHandshake();
      var certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      var names = certificate.getSubjectAlternativeNames();
      for (String name : List.of(host, host.replaceFirst("^[^.]+\\.", "*."))) {
        if (names != null && names.stream().anyMatch(one -> isDnsName(one, name))) return socket;
      }
      throw new SSLPeerUnverifiedException("the certificate is not valid for " + host);
    }

    static boolean isDnsName(List<?> entry, String name) {
      return entry.get(0).equals(2) && name.equalsIgnoreCase((String) entry.get(1));
    }

    // Each character of `message` is one byte.
    static Response parse(String message) throws IOException {
      String[] parts = message.split("\r\n\r\n", 2);
      if (parts.length < 2 || !message.startsWith("HTTP/1.")) throw new IOException("no HTTP response");
      var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
      parts[0].lines().skip(1).map(line -> line.split(":", 2))
          .forEach(header -> headers.put(header[0], header[1].trim()));
      String body = headers.containsKey("Transfer-Encoding") ? joinChunks(parts[1]) : parts[1];
      if (body.length() < Long.parseLong(headers.getOrDefault("Content-Length", "0"))) {
        throw new IOException("the response is incomplete");
      }
      return new Response(Integer.parseInt(message, 9, 12, 10), new String(body.getBytes(ISO_8859_1), UTF_8),
          headers.getOrDefault("X-ClusterKit-Cluster", ""),
          Long.parseLong(headers.getOrDefault("X-ClusterKit-Index", "0")));
    }

    static String joinChunks(String chunks) throws IOException {
      var body = new StringBuilder();
      var sizeLine = Pattern.compile("(\\p{XDigit}+).*\r\n").matcher(chunks);
      for (int at = 0; at < chunks.length() && sizeLine.region(at, chunks.length()).lookingAt(); ) {
        int size = Integer.parseInt(sizeLine.group(1), 16);
        if (size == 0) return body.toString();
        body.append(chunks, sizeLine.end(), Math.min(sizeLine.end() + size, chunks.length()));
        at = sizeLine.end() + size + 2;
      }
      throw new IOException("the response is incomplete");
    }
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
