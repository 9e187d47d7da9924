<?xml version="1.0" encoding="UTF-8"?>
<!-- Every key of clusterkitd with its default. Keys in comments are not set. The rules are those of
     clusterkit.ini, which says more. -->
<clusterkit>
  <!-- This node. -->
  <node>
    <!-- Stable name of this node, unique in the cluster. Required. -->
    <id>node-1</id>
    <!-- Display name; the id if not set. Can be reloaded. -->
    <!-- <name></name> -->
    <!-- Data directory; clusterkit-data/<id> in the working directory if not set. -->
    <!-- <data_dir></data_dir> -->
    <!-- Failure zone: copies of a partition are spread over zones. Can be reloaded. -->
    <!-- <zone></zone> -->
    <!-- Share of the partitions relative to other nodes; 0 owns nothing (0 to 1000000). Can be reloaded. -->
    <!-- <weight>1</weight> -->
    <!-- With false, this node gets no vote and does not bootstrap a cluster; a voter keeps its vote until the cluster can spare it. No effect with etcd. Can be reloaded. -->
    <!-- <voter>true</voter> -->
    <!-- A clean stop moves the partitions to other nodes and takes this node out of the cluster. Can be reloaded. -->
    <!-- <leave_on_stop>false</leave_on_stop> -->
    <!-- Timeout for leave_on_stop, including the copying of data; a node that still has partitions or a vote then stops but stays a member (100ms to 1h). Can be reloaded. -->
    <!-- <leave_timeout>5s</leave_timeout> -->
    <!-- Disk space for each sink's undelivered events; 0: none (0B to 64GiB). -->
    <!-- <sink_backlog>1GiB</sink_backlog> -->
  </node>

  <!-- The HTTP API and its limits. -->
  <http>
    <!-- host:port of the HTTP API, or several; a bare :8080 means 127.0.0.1:8080 (comma-separated). Required. -->
    <listen>127.0.0.1:8080</listen>
    <!-- host:port at which others reach this node; defaults to the entry of listen that is not loopback, and is required if there are several, or a wildcard. -->
    <!-- <advertise></advertise> -->
    <!-- Format of a node's ip in GET /cluster: host:port, or only :port for clients of the Go library (see docs/develop/from-go.md) (address, port). -->
    <!-- <ip_format>address</ip_format> -->
    <!-- Further host names that clients without TLS or a token may use, such as a proxy's; addresses and the names of this node and its seeds always work (comma-separated). Can be reloaded. -->
    <!-- <allowed_hosts></allowed_hosts> -->
    <!-- PEM file with this node's certificate and any intermediate CAs; if set, clients must use TLS. Changed files take effect within a second. Can be reloaded. -->
    <!-- <tls_certificate></tls_certificate> -->
    <!-- PEM file with the key of tls_certificate. Can be reloaded. -->
    <!-- <tls_key></tls_key> -->
    <!-- PEM file with the CAs that sign node and client certificates; the system's CAs if not set. Can be reloaded. -->
    <!-- <tls_authorities></tls_authorities> -->
    <!-- Whether clients present a certificate signed by a CA in tls_authorities (none, optional, required). Can be reloaded. -->
    <!-- <tls_clients>none</tls_clients> -->
    <!-- Whether plain HTTP is served too, for enabling TLS on a running cluster. Can be reloaded. -->
    <!-- <also_plain>false</also_plain> -->
    <!-- Threads that serve clients; more than 1 help only with reads, on a machine with idle cores (1 to 64). -->
    <!-- <threads>1</threads> -->
    <!-- Maximum length of the request target (256B to 1MiB). Can be reloaded. -->
    <!-- <max_target_size>16KiB</max_target_size> -->
    <!-- Maximum total size of a request's headers (1KiB to 1MiB). Can be reloaded. -->
    <!-- <max_header_size>8KiB</max_header_size> -->
    <!-- Maximum number of request headers (10 to 10000). Can be reloaded. -->
    <!-- <max_headers>100</max_headers> -->
    <!-- Maximum size of a request body on any route; each route also has its own limit, such as 4MiB for a transaction (1KiB to 64MiB). Can be reloaded. -->
    <!-- <max_body_size>64MiB</max_body_size> -->
    <!-- Open connections (1 to 1000000). Can be reloaded. -->
    <!-- <max_connections>4096</max_connections> -->
    <!-- Maximum open connections per client address (1 to 1000000). Can be reloaded. -->
    <!-- <max_connections_per_source>1024</max_connections_per_source> -->
    <!-- Maximum memory for all request bodies (1MiB to 64GiB). Can be reloaded. -->
    <!-- <max_body_memory>256MiB</max_body_memory> -->
    <!-- Maximum memory for unread responses of 64 KiB or more; one client address may use half of it (1MiB to 64GiB). Can be reloaded. -->
    <!-- <max_response_memory>256MiB</max_response_memory> -->
    <!-- Maximum unread bytes of an event stream; at the limit the stream waits for its client (16KiB to 64MiB). Can be reloaded. -->
    <!-- <max_stream_backlog>256KiB</max_stream_backlog> -->
    <!-- Maximum write requests per second and client address, except renewals and TTL reports; 0: no limit (0 to 1000000). Can be reloaded. -->
    <!-- <max_writes_per_second>0</max_writes_per_second> -->
    <!-- Timeout for receiving a request, from its first byte to its last (1ms to 1h). Can be reloaded. -->
    <!-- <request_timeout>10s</request_timeout> -->
    <!-- Timeout for producing a response (1ms to 1h). Can be reloaded. -->
    <!-- <answer_timeout>30s</answer_timeout> -->
    <!-- Timeout for a client that has stopped reading its response (1ms to 1h). Can be reloaded. -->
    <!-- <write_timeout>20s</write_timeout> -->
    <!-- Timeout for an idle connection (1ms to 1h). Can be reloaded. -->
    <!-- <idle_timeout>60s</idle_timeout> -->
  </http>

  <!-- The cluster that this node bootstraps or joins. replication_factor, max_voters, value_quota, service_quota and idempotency_retain apply to a new cluster only; change them later with 'clusterkit settings'. -->
  <cluster>
    <!-- Cluster name; nodes with another cluster name are refused. -->
    <!-- <name>clusterkit</name> -->
    <!-- HTTP addresses (host:port) through which a new node joins; use the same list on all nodes; empty: bootstrap a new cluster (comma-separated). Can be reloaded. -->
    <!-- <seeds></seeds> -->
    <!-- HTTP addresses that a node without seeds asks before it bootstraps; if their cluster lists this node, it joins instead (comma-separated). -->
    <!-- <rejoin></rejoin> -->
    <!-- File with the secret that all nodes share. Nodes without it cannot join, and traffic between nodes is encrypted. 'clusterkit new secret' generates one. Can be reloaded. -->
    <!-- <secret_file></secret_file> -->
    <!-- File with a token that has admin=write, with which a new node joins a cluster that has authentication enabled but no secret. -->
    <!-- <join_token_file></join_token_file> -->
    <!-- What machines other than the members' may do without a token in a new cluster: only use discovery, or everything. Change it later with 'clusterkit access' (protected, open). -->
    <!-- <access>protected</access> -->
    <!-- Number of partitions; fixed when the cluster is created. Choose at least 10 per node, such as 1024 for production (1 to 65536). -->
    <!-- <partition_count>64</partition_count> -->
    <!-- Delay between the upgrade of the last node and the activation of new features; after that, no node can be downgraded (0s to 8760h). Can be reloaded. -->
    <!-- <finish_upgrade_after>10m</finish_upgrade_after> -->
    <!-- Copies of each partition, including the primary (1 to 16). -->
    <!-- <replication_factor>3</replication_factor> -->
    <!-- Maximum number of voters, an odd number; further nodes are learners (1 to 15). -->
    <!-- <max_voters>5</max_voters> -->
    <!-- Quota of the key-value store: all keys and values, plus 128 bytes per key (1MiB to 16GiB). -->
    <!-- <value_quota>64MiB</value_quota> -->
    <!-- Number of results kept for idempotent retries (100 to 1000000). -->
    <!-- <idempotency_retain>10000</idempotency_retain> -->
    <!-- Quota for all services and their checks, plus about 1 KiB per service (1MiB to 16GiB). -->
    <!-- <service_quota>128MiB</service_quota> -->
  </cluster>

  <!-- Plugin directories, and the plugins that the node uses. -->
  <plugins>
    <!-- Additional plugin directories, searched before the built-in one (comma-separated). Can be reloaded. -->
    <!-- <path></path> -->
    <!-- Id of the consensus plugin. -->
    <!-- <consensus>raft</consensus> -->
    <!-- Id of the transport plugin. -->
    <!-- <transport>zmq</transport> -->
    <!-- Id of the storage plugin. -->
    <!-- <store>sqlite</store> -->
    <!-- Allow list of plugin files, each as sha256:<64 hex digits>; empty: any file may be loaded (comma-separated). -->
    <!-- <allow></allow> -->
  </plugins>

  <!-- Options of the consensus plugin. For the plugin's own keys, see the option plugin-help of clusterkitd, with consensus.<id> -->
  <consensus>
  </consensus>

  <!-- Options of the transport plugin. For the plugin's own keys, see the option plugin-help of clusterkitd, with transport.<id> -->
  <transport>
  </transport>

  <!-- Options of the storage plugin. For the plugin's own keys, see the option plugin-help of clusterkitd, with store.<id> -->
  <store>
  </store>

  <!-- A hook sink, which receives cluster events. Add one named section per sink. For the plugin's own keys, see the option plugin-help of clusterkitd, with sink.script -->
  <!-- <sink name="example"> -->
    <!-- Id of the sink plugin. Required. Can be reloaded. -->
    <!-- <plugin>script</plugin> -->
    <!-- Event types to deliver, such as node_join; empty: all (comma-separated). Can be reloaded. -->
    <!-- <events></events> -->
    <!-- Services and key prefixes whose events to deliver, such as service:web, key:config/; empty: all. Can be reloaded. -->
    <!-- <subjects></subjects> -->
    <!-- Whether moves wait for a sink that names partition_change to copy the data; unset: true, except in an upgraded cluster. Can be reloaded. -->
    <!-- <moves_data></moves_data> -->
    <!-- Which nodes deliver: every node, or only the leader (every, leader). -->
    <!-- <scope>every</scope> -->
    <!-- Where a sink starts unless its name has a cursor: with new events, or at the oldest retained one (new, oldest). Can be reloaded. -->
    <!-- <start>new</start> -->
    <!-- Concurrent deliveries; above 1, events are ordered per partition only (1 to 50). Can be reloaded. -->
    <!-- <concurrency>1</concurrency> -->
    <!-- Timeout of one delivery; a copy hook gets 2h by default (1ms to 24h). Can be reloaded. -->
    <!-- <timeout>30s</timeout> -->
    <!-- Attempts before an event is dead-lettered or dropped; 0: no limit (0 to 1000000). Can be reloaded. -->
    <!-- <max_attempts>0</max_attempts> -->
    <!-- Delay before the second attempt; doubles with each further attempt (1ms to 1h). Can be reloaded. -->
    <!-- <backoff>1s</backoff> -->
    <!-- Maximum delay between attempts, unless the sink requests a longer one (1ms to 24h). Can be reloaded. -->
    <!-- <max_backoff>1m</max_backoff> -->
    <!-- Keep undeliverable events as dead letters, for redelivery. Can be reloaded. -->
    <!-- <dead_letter>true</dead_letter> -->
    <!-- Where the plugin runs: inside the node, or in a separate process whose crash does not affect the node (inline, process). Can be reloaded. -->
    <!-- <isolation>inline</isolation> -->
    <!-- Memory above which an isolated sink's process is restarted; 0: no limit (0B to 1TiB). Can be reloaded. -->
    <!-- <isolation_memory>512MiB</isolation_memory> -->
    <!-- Open files and sockets above which an isolated sink's process is restarted; 0: no limit (0 to 1000000). Can be reloaded. -->
    <!-- <isolation_files>1024</isolation_files> -->
  <!-- </sink> -->

  <!-- A service that this node offers. Add one named section per instance. -->
  <!-- <service name="example"> -->
    <!-- host:port where this node offers the service; :port uses the node's host, and host:none has no port. Required. Can be reloaded. -->
    <!-- <address>:7000</address> -->
    <!-- Service name, which several instances may share; empty: NAME. Can be reloaded. -->
    <!-- <name></name> -->
    <!-- Instance ID, which is unique on this node; empty: NAME. Can be reloaded. -->
    <!-- <id></id> -->
    <!-- Tags by which clients select instances in DNS and HTTP (comma-separated). Can be reloaded. -->
    <!-- <tags></tags> -->
    <!-- Metadata, each entry as key=value (comma-separated). Can be reloaded. -->
    <!-- <meta></meta> -->
    <!-- Weight of the instance while it is passing (0 to 65535). Can be reloaded. -->
    <!-- <weight>1</weight> -->
    <!-- Weight while its status is warning (0 to 65535). Can be reloaded. -->
    <!-- <warning_weight>1</warning_weight> -->
    <!-- Value of EnableTagOverride that Consul clients see. Can be reloaded. -->
    <!-- <enable_tag_override>false</enable_tag_override> -->
    <!-- Health check: none, ttl (the service reports its own status), tcp (connects to address), grpc or grpc/SERVICE (gRPC health protocol at address), tcp://host:port, grpc://host:port/SERVICE, script, or a URL such as http://127.0.0.1:8080/health. Can be reloaded. -->
    <!-- <check>none</check> -->
    <!-- ID of the check, which is unique on this node; empty: service:ID. Can be reloaded. -->
    <!-- <check_id></check_id> -->
    <!-- Name of the check, for display. Can be reloaded. -->
    <!-- <check_name></check_name> -->
    <!-- Notes on the check, for display. Can be reloaded. -->
    <!-- <check_notes></check_notes> -->
    <!-- Status of a new check until its first result (passing, warning, critical). Can be reloaded. -->
    <!-- <check_status>critical</check_status> -->
    <!-- For script: the path of a program and its arguments, separated by spaces; exit code 0 is passing, 1 warning. Can be reloaded. -->
    <!-- <check_command></check_command> -->
    <!-- For script: arguments that may contain spaces; check_command is then only the path (comma-separated). Can be reloaded. -->
    <!-- <check_args></check_args> -->
    <!-- For a URL: the request's method. Can be reloaded. -->
    <!-- <method>GET</method> -->
    <!-- For a URL: request headers, each "Name: value", separated by commas; a file has one per line (secret; or headers_file). Can be reloaded. -->
    <!-- <headers></headers> -->
    <!-- For a URL: the request's body (secret; or body_file). Can be reloaded. -->
    <!-- <body></body> -->
    <!-- Interval between checks; for ttl: the time to live, where 0s never expires (0s to 8760h). Can be reloaded. -->
    <!-- <interval>10s</interval> -->
    <!-- Timeout of one check (10ms to 8760h). Can be reloaded. -->
    <!-- <timeout>10s</timeout> -->
    <!-- A service that is critical for this long is deregistered until the node restarts or reloads its configuration; 0s: never (0s to 8760h). Can be reloaded. -->
    <!-- <deregister_after>0s</deregister_after> -->
    <!-- Consecutive successes before the status improves (1 to 1000000). Can be reloaded. -->
    <!-- <successes_before_passing>1</successes_before_passing> -->
    <!-- Consecutive failures before the status is warning; 0: failures cause no warning (0 to 1000000). Can be reloaded. -->
    <!-- <failures_before_warning>0</failures_before_warning> -->
    <!-- Consecutive failures before the status is critical (1 to 1000000). Can be reloaded. -->
    <!-- <failures_before_critical>1</failures_before_critical> -->
    <!-- Bytes of the check's output to keep (1 to 4096). Can be reloaded. -->
    <!-- <output_bytes>4096</output_bytes> -->
    <!-- For a URL: a redirect is critical, and is not followed. Can be reloaded. -->
    <!-- <no_redirects>false</no_redirects> -->
    <!-- For tcp and grpc: connect with TLS. Can be reloaded. -->
    <!-- <tls>false</tls> -->
    <!-- With TLS: the name that the certificate must have, if not the host. Can be reloaded. -->
    <!-- <server_name></server_name> -->
    <!-- With TLS: skip certificate verification. Can be reloaded. -->
    <!-- <any_certificate>false</any_certificate> -->
  <!-- </service> -->

  <!-- A further health check of a service. Add one named section per check. -->
  <!-- <check name="example"> -->
    <!-- NAME of the [service.NAME] section that gets this check. Required. Can be reloaded. -->
    <!-- <service>example</service> -->
    <!-- Health check, as in [service.NAME], but not none. Required. Can be reloaded. -->
    <!-- <check>tcp</check> -->
    <!-- ID of the check, which is unique on this node; empty: NAME. Can be reloaded. -->
    <!-- <id></id> -->
    <!-- Name of the check, for display. Can be reloaded. -->
    <!-- <name></name> -->
    <!-- Notes on the check, for display. Can be reloaded. -->
    <!-- <notes></notes> -->
    <!-- Status of a new check until its first result (passing, warning, critical). Can be reloaded. -->
    <!-- <status>critical</status> -->
    <!-- For script: the path of a program and its arguments, separated by spaces; exit code 0 is passing, 1 warning. Can be reloaded. -->
    <!-- <check_command></check_command> -->
    <!-- For script: arguments that may contain spaces; check_command is then only the path (comma-separated). Can be reloaded. -->
    <!-- <check_args></check_args> -->
    <!-- For a URL: the request's method. Can be reloaded. -->
    <!-- <method>GET</method> -->
    <!-- For a URL: request headers, each "Name: value", separated by commas; a file has one per line (secret; or headers_file). Can be reloaded. -->
    <!-- <headers></headers> -->
    <!-- For a URL: the request's body (secret; or body_file). Can be reloaded. -->
    <!-- <body></body> -->
    <!-- Interval between checks; for ttl: the time to live, where 0s never expires (0s to 8760h). Can be reloaded. -->
    <!-- <interval>10s</interval> -->
    <!-- Timeout of one check (10ms to 8760h). Can be reloaded. -->
    <!-- <timeout>10s</timeout> -->
    <!-- A service that is critical for this long is deregistered until the node restarts or reloads its configuration; 0s: never (0s to 8760h). Can be reloaded. -->
    <!-- <deregister_after>0s</deregister_after> -->
    <!-- Consecutive successes before the status improves (1 to 1000000). Can be reloaded. -->
    <!-- <successes_before_passing>1</successes_before_passing> -->
    <!-- Consecutive failures before the status is warning; 0: failures cause no warning (0 to 1000000). Can be reloaded. -->
    <!-- <failures_before_warning>0</failures_before_warning> -->
    <!-- Consecutive failures before the status is critical (1 to 1000000). Can be reloaded. -->
    <!-- <failures_before_critical>1</failures_before_critical> -->
    <!-- Bytes of the check's output to keep (1 to 4096). Can be reloaded. -->
    <!-- <output_bytes>4096</output_bytes> -->
    <!-- For a URL: a redirect is critical, and is not followed. Can be reloaded. -->
    <!-- <no_redirects>false</no_redirects> -->
    <!-- For tcp and grpc: connect with TLS. Can be reloaded. -->
    <!-- <tls>false</tls> -->
    <!-- With TLS: the name that the certificate must have, if not the host. Can be reloaded. -->
    <!-- <server_name></server_name> -->
    <!-- With TLS: skip certificate verification. Can be reloaded. -->
    <!-- <any_certificate>false</any_certificate> -->
  <!-- </check> -->

  <!-- Restrictions on the health checks of services. -->
  <checks>
    <!-- Whether checks of [service.NAME] may run programs. Can be reloaded. -->
    <!-- <scripts>false</scripts> -->
    <!-- With scripts: also allow script checks that are registered over HTTP. Anyone who may register a service can then run programs on this node. Can be reloaded. -->
    <!-- <registered_scripts>false</registered_scripts> -->
    <!-- Hosts, IP addresses and networks (10.0.0.0/8) that checks may connect to; empty: all but link-local addresses, and no loopback for checks that are registered from another machine (comma-separated). Can be reloaded. -->
    <!-- <targets></targets> -->
    <!-- PEM file with the CAs of services that use TLS; the system's CAs if not set. Can be reloaded. -->
    <!-- <authorities></authorities> -->
  </checks>

  <!-- The Consul-compatible HTTP API. -->
  <consul>
    <!-- host:port of the Consul-compatible HTTP API (clients expect 127.0.0.1:8500), or several; disabled if not set (comma-separated). -->
    <!-- <listen></listen> -->
    <!-- Datacenter name that Consul clients see. -->
    <!-- <datacenter>dc1</datacenter> -->
    <!-- Whether Consul clients must use TLS, with the certificate in http.tls_certificate. -->
    <!-- <tls>false</tls> -->
  </consul>

  <!-- Discovery of nodes, services and partition owners through DNS. -->
  <dns>
    <!-- host:port of the DNS server (UDP and TCP), or several; disabled if not set (comma-separated). -->
    <!-- <listen></listen> -->
    <!-- The domain that all names end with. -->
    <!-- <domain>consul</domain> -->
    <!-- TTL of DNS records (0s to 24h). -->
    <!-- <ttl>0s</ttl> -->
    <!-- Upstream resolvers (IP or IP:port) for the host names of services and nodes; empty: host names are not resolved (comma-separated). -->
    <!-- <recursors></recursors> -->
  </dns>

  <!-- Failure detection. -->
  <health>
    <!-- Whether unresponsive nodes are marked down. Can be reloaded. -->
    <!-- <enabled>true</enabled> -->
    <!-- Interval between probes of a node (10ms to 1h). Can be reloaded. -->
    <!-- <interval>500ms</interval> -->
    <!-- Timeout of a probe (10ms to 1h). Can be reloaded. -->
    <!-- <timeout>500ms</timeout> -->
    <!-- Consecutive failed probes that mark a node down; one less marks it suspect (1 to 100). Can be reloaded. -->
    <!-- <threshold>3</threshold> -->
  </health>

  <!-- Placement and movement of partitions. These keys apply to a new cluster only; change them later with 'clusterkit rebalance settings'. -->
  <rebalance>
    <!-- How partitions are placed on nodes; fixed when the cluster is created (balanced, rendezvous-md5). -->
    <!-- <strategy>balanced</strategy> -->
    <!-- Joins and leaves within this time are batched into one rebalance (0s to 1h). -->
    <!-- <delay>200ms</delay> -->
    <!-- How long a node may be down before its copies are reassigned (0s to 24h). -->
    <!-- <grace>10s</grace> -->
    <!-- Maximum concurrent moves per node (1 to 10000). -->
    <!-- <max_moves>8</max_moves> -->
    <!-- Whether a new owner takes over once its data hooks, if any, have copied, or once it has reported that it holds the data (immediate, acknowledged, safe). -->
    <!-- <handoff>immediate</handoff> -->
    <!-- Maximum wait for a new owner's report, or with handoff = immediate for each copy by a sink without events (1s to 168h). -->
    <!-- <handoff_timeout>5m</handoff_timeout> -->
    <!-- With handoff = safe, what happens to a partition when no in-sync owner is up: wait for one, or promote another owner and lose writes (wait, promote). -->
    <!-- <no_whole_owner>wait</no_whole_owner> -->
    <!-- Name of a service that runs next to each node. A node where its check fails loses its primaries, and after 'grace' its copies; empty: only node health applies. -->
    <!-- <follow></follow> -->
    <!-- How long a node must be up and in sync before it gets its share of primaries back; 0: never (0s to 24h). -->
    <!-- <even_after>1m</even_after> -->
    <!-- Keep the copies of each partition in at least two zones, even if that gives some nodes more than their share. -->
    <!-- <strict_zones>true</strict_zones> -->
    <!-- How long copying waits when at least 2 nodes and 30 % of the nodes are down; 0: only 'grace' applies (0s to 168h). -->
    <!-- <mass_failure_grace>30m</mass_failure_grace> -->
    <!-- How long a node without copies or a vote may be gone before it is removed; 0: never (0s to 8760h). -->
    <!-- <remove_after>72h</remove_after> -->
  </rebalance>

  <!-- The event journal. This applies to a new cluster only; change it later with 'clusterkit settings'. -->
  <events>
    <!-- Number of events to retain (100 to 1000000). -->
    <!-- <retain>10000</retain> -->
  </events>

  <!-- Log lines. -->
  <log>
    <!-- Minimum log level (debug, info, warn, error). Can be reloaded. -->
    <!-- <level>info</level> -->
    <!-- key=value text, or one JSON object per line (text, json). Can be reloaded. -->
    <!-- <format>text</format> -->
    <!-- File to append to; standard error if not set. Can be reloaded. -->
    <!-- <file></file> -->
  </log>
</clusterkit>
