<?xml version="1.0" encoding="UTF-8"?>
<!-- Every key of clusterkitd with its default. Keys in comments are not set. The rules are those of
     clusterkit.ini, which says more. -->
<clusterkit>
  <!-- This node. -->
  <node>
    <!-- Stable name of this node, unique in the cluster. Required. -->
    <id>node-1</id>
    <!-- Name for people; the id if not set. Can be reloaded. -->
    <!-- <name></name> -->
    <!-- Folder of this node's data; clusterkit-data/<id> in the working folder if not set. -->
    <!-- <data_dir></data_dir> -->
    <!-- Failure zone: copies of a partition are spread over zones. Can be reloaded. -->
    <!-- <zone></zone> -->
    <!-- Share of the partitions relative to other nodes; 0 owns nothing (0 to 1000000). Can be reloaded. -->
    <!-- <weight>1</weight> -->
    <!-- A clean stop moves the partitions to other nodes and takes this node out of the cluster. Can be reloaded. -->
    <!-- <leave_on_stop>false</leave_on_stop> -->
    <!-- Longest time for leave_on_stop; after it the node stops and stays a member. With rebalance.handoff = acknowledged or safe, other nodes copy the data in this time (100ms to 1h). Can be reloaded. -->
    <!-- <leave_timeout>5s</leave_timeout> -->
  </node>

  <!-- The HTTP API and its limits. -->
  <http>
    <!-- host:port of the HTTP API; a bare :8080 means 127.0.0.1:8080. Required. -->
    <listen>127.0.0.1:8080</listen>
    <!-- host:port that others reach this node by; listen if not set, required if listen is a wildcard. -->
    <!-- <advertise></advertise> -->
    <!-- How GET /cluster writes the ip of a node: host:port, or only :port for clients of the Go library; docs/go-library.md says what else these need (address, port). -->
    <!-- <ip_format>address</ip_format> -->
    <!-- Host names that a request may carry, against DNS rebinding; addresses, localhost and the name in advertise always pass; none: all (comma-separated). Can be reloaded. -->
    <!-- <allowed_hosts></allowed_hosts> -->
    <!-- PEM file with this node's certificate and those between it and its authority; with it, clients have to use TLS. Changed files are used within a second. Can be reloaded. -->
    <!-- <tls_certificate></tls_certificate> -->
    <!-- PEM file with the key of tls_certificate. Can be reloaded. -->
    <!-- <tls_key></tls_key> -->
    <!-- PEM file with the authorities that sign the certificates of nodes and clients; those of the system if not set. Can be reloaded. -->
    <!-- <tls_authorities></tls_authorities> -->
    <!-- Whether clients show a certificate, signed by one of tls_authorities (none, optional, required). Can be reloaded. -->
    <!-- <tls_clients>none</tls_clients> -->
    <!-- Whether clients without TLS are served, too: while a running cluster takes up TLS. Can be reloaded. -->
    <!-- <also_plain>false</also_plain> -->
    <!-- Threads that serve clients; more than 1 help only with reads, on a machine with idle cores (1 to 64). -->
    <!-- <threads>1</threads> -->
    <!-- Longest request target (256B to 1MiB). Can be reloaded. -->
    <!-- <max_target_size>16KiB</max_target_size> -->
    <!-- All header lines of a request together (1KiB to 1MiB). Can be reloaded. -->
    <!-- <max_header_size>8KiB</max_header_size> -->
    <!-- Header lines of a request (10 to 10000). Can be reloaded. -->
    <!-- <max_headers>100</max_headers> -->
    <!-- Longest request body (1KiB to 64MiB). Can be reloaded. -->
    <!-- <max_body_size>2MiB</max_body_size> -->
    <!-- Open connections (1 to 1000000). Can be reloaded. -->
    <!-- <max_connections>4096</max_connections> -->
    <!-- Open connections per client address (1 to 1000000). Can be reloaded. -->
    <!-- <max_connections_per_source>1024</max_connections_per_source> -->
    <!-- Request bodies in memory at one time (1MiB to 64GiB). Can be reloaded. -->
    <!-- <max_body_memory>256MiB</max_body_memory> -->
    <!-- Responses of 64 KiB and more that clients have not read yet; one client address gets half of it (1MiB to 64GiB). Can be reloaded. -->
    <!-- <max_response_memory>256MiB</max_response_memory> -->
    <!-- Bytes that a stream of events may have sent and its client not yet read; then it waits for the client (16KiB to 64MiB). Can be reloaded. -->
    <!-- <max_stream_backlog>256KiB</max_stream_backlog> -->
    <!-- Requests per client address and second that change something; 0: no limit (0 to 1000000). Can be reloaded. -->
    <!-- <max_writes_per_second>0</max_writes_per_second> -->
    <!-- Longest time from the first byte of a request to its last (1ms to 1h). Can be reloaded. -->
    <!-- <request_timeout>10s</request_timeout> -->
    <!-- Longest time until a request is answered (1ms to 1h). Can be reloaded. -->
    <!-- <answer_timeout>30s</answer_timeout> -->
    <!-- Longest time that a client may take no bytes of its answer (1ms to 1h). Can be reloaded. -->
    <!-- <write_timeout>20s</write_timeout> -->
    <!-- Longest time between two requests of a connection (1ms to 1h). Can be reloaded. -->
    <!-- <idle_timeout>60s</idle_timeout> -->
  </http>

  <!-- The cluster this node starts or joins. A new cluster begins with replication_factor, max_voters, value_quota, service_quota and idempotency_retain; from then on 'clusterkit settings' changes them. -->
  <cluster>
    <!-- Name of the cluster; nodes of another name are refused. -->
    <!-- <name>clusterkit</name> -->
    <!-- HTTP addresses (host:port) of nodes, the same list for all nodes; a node without data joins through them; none: start a new cluster (comma-separated). Can be reloaded. -->
    <!-- <seeds></seeds> -->
    <!-- File with the secret that all nodes of the cluster share. Nodes without it cannot join, and the traffic between nodes is encrypted. 'clusterkit new secret' writes one. Can be reloaded. -->
    <!-- <secret_file></secret_file> -->
    <!-- Partitions; fixed when the cluster is created (1 to 4096). -->
    <!-- <partition_count>64</partition_count> -->
    <!-- Time from the upgrade of the last node until the cluster uses new features; after it no node can go back to the old version (0s to 8760h). Can be reloaded. -->
    <!-- <finish_upgrade_after>10m</finish_upgrade_after> -->
    <!-- Owners of a partition, the primary included (1 to 16). -->
    <!-- <replication_factor>3</replication_factor> -->
    <!-- Nodes that vote on the log, an odd number; more nodes only follow (1 to 15). -->
    <!-- <max_voters>5</max_voters> -->
    <!-- All values and their keys together, and 128 bytes for each (1MiB to 16GiB). -->
    <!-- <value_quota>64MiB</value_quota> -->
    <!-- Results remembered for repeated requests (100 to 1000000). -->
    <!-- <idempotency_retain>10000</idempotency_retain> -->
    <!-- All services together, with their checks and about 1 KiB for each (1MiB to 16GiB). -->
    <!-- <service_quota>128MiB</service_quota> -->
  </cluster>

  <!-- Where plugins are, and which ones run the node. -->
  <plugins>
    <!-- Folders with further plugins, searched before the built-in one (comma-separated). Can be reloaded. -->
    <!-- <path></path> -->
    <!-- Id of the consensus plugin. -->
    <!-- <consensus>raft</consensus> -->
    <!-- Id of the transport plugin. -->
    <!-- <transport>zmq</transport> -->
    <!-- Id of the store plugin. -->
    <!-- <store>sqlite</store> -->
    <!-- sha256:<64 hex digits> of the only files that may be loaded; none: no such limit (comma-separated). -->
    <!-- <allow></allow> -->
  </plugins>

  <!-- Options of the consensus plugin. Keys of the plugin itself: the option plugin-help of clusterkitd, with consensus.<id> -->
  <consensus>
  </consensus>

  <!-- Options of the transport plugin. Keys of the plugin itself: the option plugin-help of clusterkitd, with transport.<id> -->
  <transport>
  </transport>

  <!-- Options of the store plugin. Keys of the plugin itself: the option plugin-help of clusterkitd, with store.<id> -->
  <store>
  </store>

  <!-- One hook sink: told of every event. Any number, each with a name. Keys of the plugin itself: the option plugin-help of clusterkitd, with sink.script -->
  <!-- <sink name="example"> -->
    <!-- Id of the sink plugin. Required. Can be reloaded. -->
    <!-- <plugin>script</plugin> -->
    <!-- Types of events to deliver, such as node_join; none: all (comma-separated). Can be reloaded. -->
    <!-- <events></events> -->
    <!-- Which nodes deliver: every one, or the leader only (every, leader). -->
    <!-- <scope>every</scope> -->
    <!-- Where a sink without a cursor begins: with this node's own start, or the oldest event kept (new, oldest). Can be reloaded. -->
    <!-- <start>new</start> -->
    <!-- Deliveries at one time; above 1 ordered per partition only (1 to 50). Can be reloaded. -->
    <!-- <concurrency>1</concurrency> -->
    <!-- Deadline of one delivery (1ms to 24h). Can be reloaded. -->
    <!-- <timeout>30s</timeout> -->
    <!-- Attempts before an event is given up; 0: no limit (0 to 1000000). Can be reloaded. -->
    <!-- <max_attempts>0</max_attempts> -->
    <!-- Wait before the second attempt, doubled from then on (1ms to 1h). Can be reloaded. -->
    <!-- <backoff>1s</backoff> -->
    <!-- Longest wait between two attempts, unless the sink itself asks for a longer one (1ms to 24h). Can be reloaded. -->
    <!-- <max_backoff>1m</max_backoff> -->
    <!-- Keep events that were given up, for a replay. Can be reloaded. -->
    <!-- <dead_letter>true</dead_letter> -->
    <!-- Where the plugin runs: inside the node, or in a process that may die alone (inline, process). Can be reloaded. -->
    <!-- <isolation>inline</isolation> -->
    <!-- With isolation = process: the process starts again when it uses more memory; 0: no limit (0B to 1TiB). Can be reloaded. -->
    <!-- <isolation_memory>512MiB</isolation_memory> -->
    <!-- With isolation = process: the same for open files and sockets; 0: no limit (0 to 1000000). Can be reloaded. -->
    <!-- <isolation_files>1024</isolation_files> -->
  <!-- </sink> -->

  <!-- One service that this node offers. Any number, each with a name. -->
  <!-- <service name="example"> -->
    <!-- host:port where this node offers the service. Required. Can be reloaded. -->
    <!-- <address>127.0.0.1:7000</address> -->
    <!-- Words that its events carry (comma-separated). Can be reloaded. -->
    <!-- <tags></tags> -->
    <!-- How the node sees that the service is well: none, ttl (it reports by itself), tcp (address takes a connection), grpc or grpc/SERVICE (gRPC's health service at address), script, or a URL such as http://127.0.0.1:8080/health. Can be reloaded. -->
    <!-- <check>none</check> -->
    <!-- For script: the path of a program, then its arguments, with blanks between them; exit code 0 is passing, 1 warning. Can be reloaded. -->
    <!-- <check_command></check_command> -->
    <!-- Between two checks; for ttl: the time to live (100ms to 24h). Can be reloaded. -->
    <!-- <interval>10s</interval> -->
    <!-- Longest time for one check (10ms to 1h). Can be reloaded. -->
    <!-- <timeout>10s</timeout> -->
    <!-- A service that is critical for so long is removed until the node starts again or reads its configuration; 0s: never (0s to 8760h). Can be reloaded. -->
    <!-- <deregister_after>0s</deregister_after> -->
    <!-- So many good results in a row make the status better (1 to 1000000). Can be reloaded. -->
    <!-- <successes_before_passing>1</successes_before_passing> -->
    <!-- So many failures in a row are a warning; 0: failures give no warning (0 to 1000000). Can be reloaded. -->
    <!-- <failures_before_warning>0</failures_before_warning> -->
    <!-- So many failures in a row are critical (1 to 1000000). Can be reloaded. -->
    <!-- <failures_before_critical>1</failures_before_critical> -->
    <!-- So much of what the check says is kept (1 to 4096). Can be reloaded. -->
    <!-- <output_bytes>4096</output_bytes> -->
    <!-- For a URL: a redirect is critical, and is not followed. Can be reloaded. -->
    <!-- <no_redirects>false</no_redirects> -->
    <!-- For tcp and grpc: the service speaks TLS. Can be reloaded. -->
    <!-- <tls>false</tls> -->
    <!-- With TLS: the name that the certificate must have, if not the host. Can be reloaded. -->
    <!-- <server_name></server_name> -->
    <!-- With TLS: every certificate is accepted. Can be reloaded. -->
    <!-- <any_certificate>false</any_certificate> -->
  <!-- </service> -->

  <!-- What this node lets the checks of services do. -->
  <checks>
    <!-- Whether checks of [service.NAME] may run programs. Can be reloaded. -->
    <!-- <scripts>false</scripts> -->
    <!-- With scripts: also checks that somebody registers by HTTP. Whoever may do that runs programs on this node. Can be reloaded. -->
    <!-- <registered_scripts>false</registered_scripts> -->
    <!-- Hosts, IP addresses and networks (10.0.0.0/8) that checks may connect to; none: all but link-local addresses (comma-separated). Can be reloaded. -->
    <!-- <targets></targets> -->
    <!-- PEM file with the authorities of services that speak TLS; those of the system if not set. Can be reloaded. -->
    <!-- <authorities></authorities> -->
  </checks>

  <!-- A port for tools that speak Consul's HTTP API. -->
  <consul>
    <!-- host:port for clients of Consul's HTTP API, which expect 127.0.0.1:8500; off if not set. -->
    <!-- <listen></listen> -->
    <!-- Name of this cluster to clients of Consul. -->
    <!-- <datacenter>dc1</datacenter> -->
    <!-- Whether these clients have to use TLS, with the certificate of http.tls_certificate. -->
    <!-- <tls>false</tls> -->
  </consul>

  <!-- Nodes, services and owners of partitions by DNS. -->
  <dns>
    <!-- host:port for questions by DNS, over UDP and TCP; off if not set. -->
    <!-- <listen></listen> -->
    <!-- The domain that all names end with. -->
    <!-- <domain>consul</domain> -->
    <!-- How long others may keep an answer (0s to 24h). -->
    <!-- <ttl>0s</ttl> -->
    <!-- Resolvers (IP or IP:port) to ask for the addresses of host names that services and nodes have; none: nobody is asked (comma-separated). -->
    <!-- <recursors></recursors> -->
  </dns>

  <!-- Failure detection. -->
  <health>
    <!-- Whether silent nodes are declared down. Can be reloaded. -->
    <!-- <enabled>true</enabled> -->
    <!-- Time between two probes of a node (10ms to 1h). Can be reloaded. -->
    <!-- <interval>500ms</interval> -->
    <!-- Longest time for the answer to a probe (10ms to 1h). Can be reloaded. -->
    <!-- <timeout>500ms</timeout> -->
    <!-- Failed probes in a row that make a node down; one less makes it suspect (1 to 100). Can be reloaded. -->
    <!-- <threshold>3</threshold> -->
  </health>

  <!-- Placement and movement of partitions. A new cluster begins with these settings; from then on 'clusterkit rebalance settings' changes them. -->
  <rebalance>
    <!-- How partitions are placed on nodes; fixed when the cluster is created (balanced, rendezvous-md5). -->
    <!-- <strategy>balanced</strategy> -->
    <!-- Joins and leaves within this time are one rebalance (0s to 1h). -->
    <!-- <delay>200ms</delay> -->
    <!-- How long a node may be down before its copies are placed anew (0s to 24h). -->
    <!-- <grace>10s</grace> -->
    <!-- Moves per node that run at one time (1 to 10000). -->
    <!-- <max_moves>8</max_moves> -->
    <!-- Whether a new owner counts at once, or when it has reported that it holds the data (immediate, acknowledged, safe). -->
    <!-- <handoff>immediate</handoff> -->
    <!-- Longest wait for the report of a new owner (1s to 168h). -->
    <!-- <handoff_timeout>5m</handoff_timeout> -->
    <!-- What happens to a partition with handoff = safe when none of its whole owners lives: wait for one, or promote another owner and lose writes (wait, promote). -->
    <!-- <no_whole_owner>wait</no_whole_owner> -->
    <!-- A service that runs beside the nodes: where it fails its check, the node is no primary, and after 'grace' no owner; none: only the nodes themselves count. -->
    <!-- <follow></follow> -->
    <!-- How long a node is up and whole before it gets its share of primaries back; 0: never (0s to 24h). -->
    <!-- <even_after>1m</even_after> -->
  </rebalance>

  <!-- The event journal. A new cluster begins with this; from then on 'clusterkit settings' changes it. -->
  <events>
    <!-- Events that are kept (100 to 1000000). -->
    <!-- <retain>10000</retain> -->
  </events>

  <!-- Log lines. -->
  <log>
    <!-- The least important lines that are written (debug, info, warn, error). Can be reloaded. -->
    <!-- <level>info</level> -->
    <!-- key=value text, or one JSON object per line (text, json). Can be reloaded. -->
    <!-- <format>text</format> -->
    <!-- File to append to; standard error if not set. Can be reloaded. -->
    <!-- <file></file> -->
  </log>
</clusterkit>
