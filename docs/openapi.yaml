openapi: 3.1.0
info:
  title: ClusterKit
  version: 0.9.0
  summary: Who owns which key, who is alive, and what the cluster agreed on.
  license: {name: MIT, identifier: MIT}
  description: |
    Every node serves every request. A write finds the leader by itself. While authentication is enabled, each request needs a token that has the
    permission for it. Exceptions: `/health`, `/ready`, `/livez`, `/readyz`, this description, and requests between nodes.

    * Paths without `/v1` are those of the original ClusterKit library, and keep their meaning.
    * HEAD is possible wherever GET is.
    * With `Accept-Encoding: gzip`, a large JSON response to GET is compressed, and its `ETag` is weak.
    * Every request may have the headers `X-ClusterKit-Cluster`, `X-ClusterKit-Seen-Index`, `X-ClusterKit-Members` and `X-ClusterKit-Path`.
    * An unknown query parameter is refused, and so is one that is given twice. Exception: `key` of `/v1/lookup` may be repeated.
    * A JSON body may be nested 64 levels deep. Routes with large bodies also limit the number of JSON values; see `docs/reference/limits.md`.
    * An explicit status of an operation takes precedence over `4XX` and `5XX`.
    * `/ui/` is a page for browsers, and `/` leads a client there that accepts `text/html`. Its files need no token, and are no operations.

    `docs/reference/http.md` explains how to use the API.
servers:
  - url: http://127.0.0.1:8080
    description: Any node. The address is `http.listen` of its configuration.
security: [{}, {token: []}]
tags:
  - {name: health, description: Whether this node and the cluster are healthy}
  - {name: owners, description: Which node owns which key}
  - {name: nodes, description: The members of the cluster}
  - {name: values, description: Replicated values with compare-and-set}
  - {name: services, description: 'Services that applications find by name, and their checks. Lists need `services=read`, and other routes `services:NAME`'}
  - {name: locks, description: 'Sessions, and the locks that they hold'}
  - {name: groups, description: 'Partitions and tasks for workers that have no node'}
  - {name: events, description: 'Every change of the cluster, and the hook sinks that are told of it'}
  - {name: rebalance, description: Moves of partitions between nodes}
  - {name: access, description: 'Tokens, their permissions, and whether a token is needed'}
  - {name: operation, description: 'Consensus, plugins, backup and upgrade'}

paths:
  /health:
    get:
      tags: [health]
      operationId: getHealth
      summary: Whether the process is up
      responses:
        '200':
          description: The process is up.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [success, message]
                properties: {success: {const: true}, message: {type: string}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /ready:
    get:
      tags: [health]
      operationId: getReady
      summary: Whether this node can serve and every partition has a primary
      responses:
        '200':
          description: This node can serve.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Readiness'}}}
        '503':
          description: This node cannot serve now. `message` says why.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Readiness'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /livez:
    get:
      tags: [health]
      operationId: getLiveness
      summary: Whether the node loop runs, for orchestrators
      description: A port with TLS serves this without TLS, too.
      parameters:
        - {name: silence, in: query, description: 'How long the loop may be blocked, 1s to 1h; four times as long while it computes', schema: {type: string, default: 30s}}
      responses:
        '200':
          description: The node loop runs.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: &liveProbe
            application/json:
              schema:
                type: object
                required: [live]
                properties: {live: {type: boolean}, message: {type: string, description: Why not}}
        '503':
          description: The node loop hangs.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
          content: *liveProbe
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /readyz:
    get:
      tags: [health]
      operationId: getReadiness
      summary: Whether this node can serve, for load balancers
      description: >-
        A node whose writes or linearizable reads have not completed for 5 s is not ready, and `message` says what they wait for. A port with TLS
        serves this without TLS, too.
      parameters:
        - {name: store, in: query, description: Also require that the application store of this node has started and is in sync, schema: {type: boolean, default: false}}
      responses:
        '200':
          description: This node can serve.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: &readyProbe
            application/json:
              schema:
                type: object
                required: [ready]
                properties: {ready: {type: boolean}, message: {type: string, description: Why not}}
        '503':
          description: This node cannot serve now.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
          content: *readyProbe
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /health/detailed:
    get:
      tags: [health]
      operationId: getDetailedHealth
      summary: This node and the cluster, with the reasons for any degradation
      responses:
        '200':
          description: The health of this node and of the cluster.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/DetailedHealth'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /metrics:
    get:
      tags: [health]
      operationId: getMetrics
      summary: Metrics of this node
      description: 'Prometheus text. With `Accept: application/json`, a few numbers as JSON.'
      responses:
        '200':
          description: The metrics.
          headers: &negotiated
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            Vary: {$ref: '#/components/headers/Vary'}
          content:
            text/plain: {schema: {type: string}}
            application/json: {schema: {$ref: '#/components/schemas/MetricsSummary'}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /v1/lookup:
    get:
      tags: [owners]
      operationId: lookUpKeys
      summary: The owners of keys
      parameters:
        - name: key
          in: query
          required: true
          description: The key. Repeat the parameter to ask for several keys.
          schema: {type: array, minItems: 1, items: {type: string}}
          example: ['user:123']
        - {name: group, in: query, description: 'The workers of this group in place of the nodes. In a group of tasks a key is a task.', schema: {type: string}}
        - name: consistency
          in: query
          description: Adds `owners`. Without it, a node that is cut off fails with `stale_map` instead of naming itself the primary. With `linearizable`, the response reflects every change that was committed before the request.
          schema: {enum: [local, linearizable]}
      responses:
        '200':
          description: The owners of each key, in the order of the request.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content:
            application/json:
              schema: {oneOf: [{$ref: '#/components/schemas/KeyOwners'}, {$ref: '#/components/schemas/KeyWorkers'}]}
        '404': {$ref: '#/components/responses/NotFound', description: There is no such group or task.}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /cluster:
    get:
      tags: [owners]
      operationId: getCluster
      summary: The nodes, the partition map, and the rule that leads from a key to its partition
      parameters: [{$ref: '#/components/parameters/IfNoneMatch'}]
      responses:
        '200':
          description: The whole map.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
            Vary: {$ref: '#/components/headers/VaryByEncoding'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content: {application/json: {schema: {$ref: '#/components/schemas/ClusterMap'}}}
        '304':
          description: The client has the present map.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /partitions:
    get:
      tags: [owners]
      operationId: listPartitions
      summary: All partitions with their owners
      parameters: [{$ref: '#/components/parameters/IfNoneMatch'}]
      responses:
        '200':
          description: All partitions, in the order of their numbers.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
            Vary: {$ref: '#/components/headers/VaryByEncoding'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content:
            application/json:
              schema:
                type: object
                required: [partitions, count]
                properties:
                  partitions: {type: array, items: {$ref: '#/components/schemas/Partition'}}
                  count: {$ref: '#/components/schemas/Count'}
        '304':
          description: The client has the present partitions.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/partitions:
    get:
      tags: [owners]
      operationId: listPartitionsV1
      summary: All partitions with their owners
      description: The same as `/partitions`.
      parameters: [{$ref: '#/components/parameters/IfNoneMatch'}]
      responses:
        '200':
          description: All partitions, in the order of their numbers.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
            Vary: {$ref: '#/components/headers/VaryByEncoding'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content:
            application/json:
              schema:
                type: object
                required: [partitions, count]
                properties:
                  partitions: {type: array, items: {$ref: '#/components/schemas/Partition'}}
                  count: {$ref: '#/components/schemas/Count'}
        '304':
          description: The client has the present partitions.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /partitions/stats:
    get:
      tags: [owners]
      operationId: getPartitionStats
      summary: How many partitions each node owns
      responses:
        '200':
          description: The numbers of primaries and replicas, by the id of the node.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content:
            application/json:
              schema:
                type: object
                required: [total_partitions, partitions_per_node, replicas_per_node]
                properties:
                  total_partitions: {$ref: '#/components/schemas/Count'}
                  partitions_per_node: {type: object, additionalProperties: {$ref: '#/components/schemas/Count'}}
                  replicas_per_node: {type: object, additionalProperties: {$ref: '#/components/schemas/Count'}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/partitions/{id}:
    parameters: [{$ref: '#/components/parameters/PartitionId'}]
    get:
      tags: [owners]
      operationId: getPartition
      summary: One partition, and the hand-over that is in progress
      responses:
        '200':
          description: The partition.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content: {application/json: {schema: {$ref: '#/components/schemas/PartitionDetails'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/partitions/{id}/owners:
    parameters: [{$ref: '#/components/parameters/PartitionId'}]
    get:
      tags: [owners]
      operationId: getPastOwners
      summary: The last 16 changes of the owners of the partition
      parameters:
        - name: at
          in: query
          description: Only the change that held then; 404 if that is older than what is kept.
          schema: {$ref: '#/components/schemas/Time'}
      responses:
        '200':
          description: The changes, newest first.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content: {application/json: {schema: {$ref: '#/components/schemas/OwnerHistory'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/explain:
    get:
      tags: [owners]
      operationId: explain
      summary: Why a partition, a node or a partition of a group is as it is, and what it waits for
      parameters:
        - {name: partition, in: query, description: 'This partition; with `group`, a partition or a task of that group.', schema: {type: string}, example: partition-7}
        - {name: node, in: query, description: This node. Not with the other two., schema: {$ref: '#/components/schemas/NodeId'}}
        - {name: group, in: query, description: The group of `partition`., schema: {type: string}}
      responses:
        '200':
          description: Sentences for people, from the state of this node.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Explanation'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/simulate:
    post:
      tags: [owners]
      operationId: simulate
      summary: What would move if nodes failed, came or were removed. Changes nothing
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                fail: {$ref: '#/components/schemas/NodeIds'}
                fail_zones: {type: array, items: {type: string}}
                add:
                  type: array
                  items:
                    type: object
                    required: [id]
                    properties: {id: {$ref: '#/components/schemas/NodeId'}, weight: {type: integer, default: 1}, zone: {type: string}}
                remove: {$ref: '#/components/schemas/NodeIds'}
      responses:
        '200':
          description: The way from the live map to the map at rest.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Simulation'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/partitions/{id}/ready:
    parameters: [{$ref: '#/components/parameters/PartitionId'}]
    post:
      tags: [owners]
      operationId: reportPartitionReady
      summary: Reports that a new owner has copied the data of the partition
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                node: {$ref: '#/components/schemas/NodeId', description: The new owner. Defaults to this node.}
                handoff:
                  $ref: '#/components/schemas/LogIndex'
                  description: >-
                    The order to copy: `index` of the event `partition_change`. Required with `handoff = safe`. With `acknowledged`, the
                    default is the order that is in progress.
      responses:
        '200': {$ref: '#/components/responses/ChangedPartition'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: '`not_waiting`: the partition does not wait for this report.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/partitions/{id}/pin:
    parameters: [{$ref: '#/components/parameters/PartitionId'}]
    put:
      tags: [owners]
      operationId: pinPrimary
      summary: Makes a node the primary of the partition, and keeps it so. The move follows the response
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [node], properties: {node: {$ref: '#/components/schemas/NodeId'}}}
      responses:
        '200': {$ref: '#/components/responses/ChangedPartition'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: '`node_unavailable`: the node is not active, or has the weight 0.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [owners]
      operationId: unpinPrimary
      summary: Lets the cluster choose the primary again
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      responses:
        '200': {$ref: '#/components/responses/ChangedPartition'}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/partitions/{id}/promote:
    parameters: [{$ref: '#/components/parameters/PartitionId'}]
    post:
      tags: [owners]
      operationId: promotePartition
      summary: Continues without the owners that a partition waits for, and loses their writes
      parameters: &promotion
        - name: lose_writes
          in: query
          required: true
          description: 'Consent: writes that only owners have which are down are lost.'
          schema: {const: true}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200': {$ref: '#/components/responses/ChangedPartition'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          $ref: '#/components/responses/Conflict'
          description: '`not_waiting`: the partition has a primary, or no live owner that could become it.'
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/partitions/ready:
    post:
      tags: [owners]
      operationId: reportPartitionsReady
      summary: Reports that a new owner has copied several partitions, in one log entry
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reports]
              properties:
                node: {$ref: '#/components/schemas/NodeId', description: The new owner. Defaults to this node.}
                reports:
                  type: array
                  minItems: 1
                  maxItems: 1024
                  items:
                    type: object
                    required: [partition]
                    properties:
                      partition: {type: integer, minimum: 0, maximum: 65535}
                      handoff: {$ref: '#/components/schemas/LogIndex', description: As in a single report}
      responses:
        '200':
          description: The reports are applied. Those that no partition waits for are skipped.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [index, accepted]
                properties:
                  index: {$ref: '#/components/schemas/LogIndex'}
                  accepted: {$ref: '#/components/schemas/Count'}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/map:
    get:
      tags: [owners]
      operationId: followMap
      summary: The partitions that have changed since a cursor
      parameters:
        - &mapSince {name: since, in: query, description: 'The `cursor` of the last response, from any node', schema: {type: string}}
        - &mapWait {name: wait, in: query, description: 'How long to wait for a change, up to 5m', schema: {$ref: '#/components/schemas/Duration'}}
      responses:
        '200':
          description: The changes, which may be none, or the whole map.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
            X-ClusterKit-Lease-Ms:
              description: >-
                A node that the map shows as neither `suspect` nor `down` may act as a primary for this many milliseconds after you sent the
                request. Absent if primaries need no lease.
              schema: {type: integer}
            X-ClusterKit-Node: {description: The percent-encoded ID of the responding node, schema: {type: string}}
          content: {application/json: {schema: {$ref: '#/components/schemas/MapChanges'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/partitions/promote:
    post:
      tags: [owners]
      operationId: promoteAllPartitions
      summary: The same for every partition that waits
      parameters: *promotion
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '409': {$ref: '#/components/responses/Conflict', description: '`not_waiting`: no partition waits that could be promoted.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /nodes:
    get:
      tags: [nodes]
      operationId: listNodes
      summary: All nodes, page by page
      parameters:
        - {name: limit, in: query, description: Nodes per response, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
        - name: offset
          in: query
          description: The number of nodes to pass over
          schema: {type: integer, minimum: 0, maximum: 1000000000, default: 0}
      responses:
        '200':
          description: One page of nodes.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content: {application/json: {schema: {$ref: '#/components/schemas/NodePage'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes:
    get:
      tags: [nodes]
      operationId: listNodesV1
      summary: All nodes, page by page
      description: The same as `/nodes`.
      parameters:
        - {name: limit, in: query, description: Nodes per response, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
        - name: offset
          in: query
          description: The number of nodes to pass over
          schema: {type: integer, minimum: 0, maximum: 1000000000, default: 0}
      responses:
        '200':
          description: One page of nodes.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content: {application/json: {schema: {$ref: '#/components/schemas/NodePage'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /join:
    post:
      tags: [nodes]
      operationId: joinCluster
      summary: Makes a ClusterKit node a member
      description: Only ClusterKit nodes use it. The leader must reach the member at `transport_address` within 2 s.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/JoinRequest'}}}
      responses:
        '200':
          description: The node is a member.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/JoinAnswer'}}}
        '409': {$ref: '#/components/responses/Conflict'}
        '410': {$ref: '#/components/responses/Gone'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /join/grace:
    post:
      tags: [nodes]
      operationId: extendGrace
      summary: Restarts the grace period of a node that is down
      description: Only ClusterKit nodes use it, while they copy their data to another storage plugin.
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, required: [node], properties: {node: {$ref: '#/components/schemas/NodeId'}}}}}
      responses:
        '200':
          description: The node keeps its partitions.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {type: object, required: [success], properties: {success: {const: true}}}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    get:
      tags: [nodes]
      operationId: getNode
      summary: One node with its partitions
      responses:
        '200':
          description: The node.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content: {application/json: {schema: {$ref: '#/components/schemas/NodeDetails'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [nodes]
      operationId: removeNode
      summary: Removes a node for good; it stops
      parameters:
        - name: lose_last_copies
          in: query
          description: 'Consent: the last live copies of partitions may be lost.'
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200':
          description: The node is removed.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/RemovedNode'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}/can-stop:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    get:
      tags: [nodes]
      operationId: canStopNode
      summary: Tells whether the cluster can spare the node now
      description: >-
        The other voters must be a quorum that can write, and every partition must keep a live, in-sync owner. The verdict reserves nothing.
        Without a leader it is a refusal, which may take 10 s.
      parameters:
        - {name: wait, in: query, description: 'How long to wait until the node can stop, up to 5m', schema: {$ref: '#/components/schemas/Duration'}}
      responses:
        '200':
          description: The verdict. A refusal has this status too.
          headers:
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [node, can_stop, permanent, reason]
                properties:
                  node: {type: string}
                  can_stop: {type: boolean}
                  permanent: {type: boolean, description: 'Waiting does not help, as with a single voter'}
                  reason: {type: string}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}/drain:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    post:
      tags: [nodes]
      operationId: drainNode
      summary: Moves everything away from the node; then it has left
      parameters:
        - {name: dry_run, in: query, description: 'Only tells what will be left then', schema: {type: boolean, default: false}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/KnownIndex'}
      responses:
        '200':
          description: 'The node as it is now. If a repeated request finds it removed, `node_id` and `index` only. With `dry_run=true`, what will be left.'
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/NodeDetails'}
                  - {$ref: '#/components/schemas/RemovedNode'}
                  - {$ref: '#/components/schemas/CostOfDrain'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: '`last_node`: no other node could take over its partitions or its vote. `illegal_transition`: it is down or has left. A dry run is refused too.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}/undrain:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    post:
      tags: [nodes]
      operationId: undrainNode
      summary: Takes a drain back, also when the node has left
      description: A node that has left becomes `down` until it responds to the leader. If it is stopped, the cluster is degraded until it is started or removed.
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      responses:
        '200':
          description: The node as it is now. If a repeated request finds it removed, `node_id` and `index` only.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema: {oneOf: [{$ref: '#/components/schemas/NodeDetails'}, {$ref: '#/components/schemas/RemovedNode'}]}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}/partitions:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    get:
      tags: [nodes]
      operationId: getNodePartitions
      summary: The partitions that the node owns
      responses:
        '200': {$ref: '#/components/responses/OwnedPartitions'}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}/store:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    post:
      tags: [nodes]
      operationId: reportStoreStart
      summary: Reports that the application store beside the node has started, with `handoff = safe`
      parameters:
        - name: complete
          in: query
          description: Whether the application store has every write that it ever took
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/StoreStart'}}}
      responses:
        '200': {$ref: '#/components/responses/OwnedPartitions'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: '`foreign_data`: the application store has the data of another cluster.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}/store/heartbeat:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    post:
      tags: [nodes]
      operationId: sendStoreHeartbeat
      summary: Tells this node that its application store is up; every half second
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [run]
              properties:
                run: {$ref: '#/components/schemas/StoreRun'}
      responses:
        '200':
          description: When this differs from the last response, the application store reads the owners again.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [cluster, changed_at]
                properties: {cluster: {$ref: '#/components/schemas/Hex64'}, changed_at: {$ref: '#/components/schemas/LogIndex'}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}/store/failure:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    post:
      tags: [nodes]
      operationId: reportStoreFailure
      summary: Reports that the application store cannot write. Its next start ends that
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [run, problem]
              properties:
                run: {$ref: '#/components/schemas/StoreRun'}
                problem: {type: string, description: For people; up to 512 bytes}
                closing:
                  type: boolean
                  description: >-
                    The application store is being closed. It hands its primaries over, but stays in sync until a primary reports it or its heartbeats time out.
                    This gets 409 while another application store is `failing` on a node that is up.
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/nodes/{id}/store/sync:
    parameters: [{$ref: '#/components/parameters/NodeId'}]
    post:
      tags: [nodes]
      operationId: reportOwnerSync
      summary: A primary reports that the application store beside this node does not take its writes, or has recovered
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [primary, in_sync]
              properties:
                primary: {$ref: '#/components/schemas/NodeId'}
                in_sync: {type: boolean}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/stores:
    get:
      tags: [nodes]
      operationId: listStores
      summary: The application stores, with `handoff = safe`, and what is wrong with them
      responses:
        '200': {$ref: '#/components/responses/Stores'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/stores/adopt:
    post:
      tags: [nodes]
      operationId: adoptStores
      summary: Adopts the data that application stores hold from another cluster
      description: With copy hooks, it merges the data of all servers, which must be running, and partitions are offline meanwhile. With `above`, it only raises the epochs, and also works without `handoff = safe`.
      parameters:
        - name: above
          in: query
          description: 'For data without marks: all epochs rise above this one.'
          schema: {type: integer, minimum: 1, maximum: 4503599627370496}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200': {$ref: '#/components/responses/Stores'}
        '409': {$ref: '#/components/responses/Conflict', description: '`not_waiting`: no application store has reported such data.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /v1/kv:
    get:
      tags: [values]
      operationId: listValues
      summary: Keys with version and size, page by page
      parameters:
        - {name: prefix, in: query, description: Only keys that begin with it, schema: {type: string}}
        - {name: after, in: query, description: '`next_after` of the previous page', schema: {type: string}}
        - {name: limit, in: query, description: Keys per response, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: values, in: query, description: 'With the bytes of each value. A page then ends before 4 MiB of them.', schema: {type: boolean, default: false}}
        - $ref: '#/components/parameters/KeySpace'
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: One page of keys, in the order of their bytes.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/Age'}
          content: {application/json: {schema: {$ref: '#/components/schemas/KeyPage'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    post:
      tags: [values]
      operationId: transact
      summary: Conditions, then puts, deletes and reads; all or nothing
      description: Each condition and operation needs its own permission. Keys and values may have 2 MiB, reads 4 MiB, and 5,000 values may be deleted. The body may have 16,384 JSON values.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Transaction'}}}
      responses:
        '200':
          description: All conditions held, and all operations were made.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/TransactionResults'}}}
        '409': {$ref: '#/components/responses/Conflict', description: '`version_conflict` or `fenced`, with `condition`; `quota_exceeded`'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [values]
      operationId: deletePrefix
      summary: Deletes all values of a prefix at once, with their locks
      description: With more than 5,000 values and no `limit` the response is 413, and none is deleted.
      parameters:
        - {name: prefix, in: query, required: true, description: An empty one deletes all values, schema: {type: string, maxLength: 512}}
        - {name: limit, in: query, description: 'At most this many, lowest keys first', schema: {type: integer, minimum: 1, maximum: 5000}}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200':
          description: They are deleted, or there were none.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [prefix, deleted, index]
                properties:
                  prefix: {type: string}
                  deleted: {$ref: '#/components/schemas/Count'}
                  index: {$ref: '#/components/schemas/LogIndex'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/watch:
    get:
      tags: [values]
      operationId: watchValues
      summary: The present values of a prefix or a key, then each change
      description: >-
        A long poll, or a stream with `Accept: text/event-stream`. It names either `prefix` or `key`. In a stream each item is an event that is
        named as its `change`, with a cursor as its `id`. A stream may end with `event: end`; its `data` has `reason`.
        At a stalled node, polls end with 503 and streams with the reason `no_leader`.
      parameters:
        - {name: prefix, in: query, description: All keys that begin with it, schema: {type: string, maxLength: 512}, example: greet}
        - {name: key, in: query, description: One key, schema: {type: string, minLength: 1, maxLength: 512}}
        - {name: cursor, in: query, description: 'Of the last response, from any node. Without it the watch begins with `reset`.', schema: {type: string}}
        - {name: wait, in: query, description: 'How long a poll waits for an item, 0s to 5m', schema: {type: string, default: 30s}}
        - {name: Last-Event-ID, in: header, description: 'Of a stream, where the client was. It takes precedence over `cursor`.', schema: {type: string}}
        - {name: X-ClusterKit-Cursors, in: header, description: 'Adds `cursor` to the items of a poll that end a transaction', schema: {type: string}}
      responses:
        '200':
          description: Items, or none when `wait` is over.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            Vary: {$ref: '#/components/headers/Vary'}
            X-Accel-Buffering: {description: '`no`, of a stream: a proxy passes each item on at once.', schema: {type: string}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/WatchPage'}}
            text/event-stream: {schema: {type: string}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/kv/{key}:
    parameters:
      - name: key
        in: path
        required: true
        description: >-
          1 to 512 bytes of UTF-8. It may have slashes, also as they are: `/v1/kv/app/k1`. Encode the slashes beside a segment `.` or `..`.
        schema: {type: string, minLength: 1, maxLength: 512}
        example: greeting
    get:
      tags: [values]
      operationId: getValue
      summary: The bytes of a value
      parameters: [{$ref: '#/components/parameters/Consistency'}, {$ref: '#/components/parameters/KeySpace'}]
      responses:
        '200':
          description: The value.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Version: {$ref: '#/components/headers/Version'}
            X-ClusterKit-Ttl: {description: The full TTL of a key that expires, schema: {type: string}}
            X-ClusterKit-Lock-Session: {$ref: '#/components/headers/LockSession'}
            X-ClusterKit-Lock-Index: {$ref: '#/components/headers/LockIndex'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/Age'}
          content: {application/octet-stream: {}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    put:
      tags: [values]
      operationId: putValue
      summary: Sets a value, and takes or releases its lock
      parameters:
        - $ref: '#/components/parameters/ExpectedVersion'
        - {name: ttl, in: query, description: 'The key expires after this time, 1ms to 8760h. Not with `acquire` or `release`.', schema: {type: string}}
        - name: acquire
          in: query
          description: 'The session that takes the lock. With an empty body a value stays as it is.'
          schema: {$ref: '#/components/schemas/SessionId'}
        - name: wait
          in: query
          description: >-
            With `acquire`: waits up to this time, at most 5m, behind the sessions that asked earlier. Repeat the request within a second to keep the
            session's place. Without `wait`, the request tries once, and ignores those that wait.
          schema: {type: string}
        - {name: release, in: query, description: The session that gives its lock back, schema: {$ref: '#/components/schemas/SessionId'}}
        - $ref: '#/components/parameters/FenceGroup'
        - $ref: '#/components/parameters/FencePartition'
        - $ref: '#/components/parameters/FenceEpoch'
        - $ref: '#/components/parameters/FenceLock'
        - $ref: '#/components/parameters/FenceLockIndex'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        required: true
        description: The value, up to 1 MiB.
        content: {application/octet-stream: {}}
      responses:
        '200': {$ref: '#/components/responses/WrittenValue'}
        '409':
          $ref: '#/components/responses/Conflict'
          description: >-
            `version_conflict`; `quota_exceeded`: all values together are too large; `locked`, `lock_delayed`, `not_locked`, `no_session`, `fenced`.
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [values]
      operationId: deleteValue
      summary: Deletes a value, with its lock
      parameters:
        - $ref: '#/components/parameters/ExpectedVersion'
        - $ref: '#/components/parameters/FenceGroup'
        - $ref: '#/components/parameters/FencePartition'
        - $ref: '#/components/parameters/FenceEpoch'
        - $ref: '#/components/parameters/FenceLock'
        - $ref: '#/components/parameters/FenceLockIndex'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200': {$ref: '#/components/responses/WrittenValue'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: '`version_conflict`, `fenced`'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /v1/sessions:
    get:
      tags: [locks]
      operationId: listSessions
      summary: Sessions without their locks, page by page
      parameters:
        - {name: after, in: query, description: '`next_after` of the previous page', schema: {type: string}}
        - {name: limit, in: query, description: Sessions per response, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: One page of sessions, in the order of their ids.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/Age'}
          content: {application/json: {schema: {$ref: '#/components/schemas/SessionPage'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    post:
      tags: [locks]
      operationId: createSession
      summary: Creates a session, which can hold locks
      description: It needs write permission for any key, or `services=write`.
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/NewSession'}}}
      responses:
        '200': {$ref: '#/components/responses/Session'}
        '404': {$ref: '#/components/responses/NotFound', description: There is no such `node`.}
        '409': {$ref: '#/components/responses/Conflict', description: '`check_fails`, or `quota_exceeded`: a cluster may have 10,000 sessions.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sessions/{id}:
    parameters: [{$ref: '#/components/parameters/SessionId'}]
    get:
      tags: [locks]
      operationId: getSession
      summary: A session and its locks
      description: It needs the same permission for keys as a renewal, or `services=read`.
      parameters: [{$ref: '#/components/parameters/Consistency'}]
      responses:
        '200': {$ref: '#/components/responses/Session'}
        '404': {$ref: '#/components/responses/NotFound', description: It has ended.}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [locks]
      operationId: endSession
      summary: Ends a session. Its locks are released, or its keys deleted, in the same step.
      description: It needs write permission for every locked key (for any key if none is locked), or `services=write`.
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      responses:
        '200':
          description: It has ended.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [id, index]
                properties: {id: {$ref: '#/components/schemas/SessionId'}, index: {$ref: '#/components/schemas/LogIndex'}}
        '404': {$ref: '#/components/responses/NotFound', description: It has ended before.}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sessions/{id}/renew:
    parameters: [{$ref: '#/components/parameters/SessionId'}]
    post:
      tags: [locks]
      operationId: renewSession
      summary: Renews the TTL of a session
      description: It needs write permission for one locked key (for any key if none is locked), or `services=write`.
      responses:
        '200': {$ref: '#/components/responses/Session'}
        '404': {$ref: '#/components/responses/NotFound', description: It has ended.}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/locks:
    get:
      tags: [locks]
      operationId: listLocks
      summary: The locks that are held, page by page
      parameters:
        - {name: after, in: query, description: '`next_after` of the previous page', schema: {type: string}}
        - {name: limit, in: query, description: Locks per response, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: One page of locks, in the order of their keys. Those of Consul's API come last.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/Age'}
          content:
            application/json:
              schema:
                type: object
                required: [locks, has_more]
                properties:
                  locks:
                    type: array
                    items:
                      type: object
                      required: [key, space, session, name, index]
                      properties:
                        key: {type: string}
                        space: {type: string, enum: [values, consul]}
                        session: {type: string}
                        name: {type: string, description: of the session}
                        index: {type: integer, description: the fencing number}
                        size: {type: integer, description: 'The size of the value, if the client may read the key.'}
                        value: {type: string, description: 'The value, if the client may read the key and it is UTF-8 of at most 256 bytes.'}
                  has_more: {type: boolean}
                  next_after: {type: string}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/locks/resume:
    post:
      tags: [locks]
      operationId: resumeLocks
      summary: After a restore, gives locks again, because no holder from before runs
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /v1/groups:
    get:
      tags: [groups]
      operationId: listGroups
      summary: Groups without their workers and partitions, page by page
      parameters:
        - {name: prefix, in: query, description: Only groups whose names begin with it, schema: {type: string}}
        - {name: after, in: query, description: '`next_after` of the previous page', schema: {type: string}}
        - {name: limit, in: query, description: Groups per response, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: One page of groups, in the order of their names.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/Age'}
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupPage'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/groups/{group}:
    parameters: [{$ref: '#/components/parameters/GroupName'}]
    get:
      tags: [groups]
      operationId: getGroup
      summary: The map of a group, for routers and operators
      parameters:
        - {name: wait, in: query, description: 'With `If-None-Match`: how long to wait for another map, up to 5m', schema: {$ref: '#/components/schemas/Duration'}}
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200':
          description: The group with all its workers and partitions.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
            Vary: {$ref: '#/components/headers/VaryByEncoding'}
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupMap'}}}
        '304':
          description: The client has the present map.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    put:
      tags: [groups]
      operationId: setGroup
      summary: Makes a group, or changes what the body names
      parameters:
        - name: force
          in: query
          description: >-
            With the present count of `partitions`, ends a split. Two workers that use different counts may then serve the same key.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/GroupChangeRequest'}}}
      responses:
        '200':
          description: The group as it is now.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangedGroup'}}}
        '409': {$ref: '#/components/responses/Conflict', description: '`group_in_use`: it is being deleted; `quota_exceeded`.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [groups]
      operationId: deleteGroup
      summary: Deletes a group
      parameters:
        - {name: force, in: query, description: Evicts its workers, schema: {type: boolean, default: false}}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200':
          description: It is deleted, or goes with the last lease.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/DeletedGroup'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: '`group_in_use`: it has workers.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/groups/{group}/load:
    parameters: [{$ref: '#/components/parameters/GroupName'}]
    get:
      tags: [groups]
      operationId: getGroupLoads
      summary: The smoothed loads that the leader knows
      responses:
        '200':
          description: The loads.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupLoads'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/groups/{group}/drained:
    parameters: [{$ref: '#/components/parameters/GroupName'}]
    get:
      tags: [groups]
      operationId: getDrainedWorkers
      summary: The workers that have exited while they were drained, and stay drained when they return
      parameters: [{$ref: '#/components/parameters/Consistency'}]
      responses:
        '200':
          description: The IDs of the latest 1,000 such workers.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/Age'}
          content:
            application/json:
              schema:
                type: object
                required: [drained_ids]
                properties:
                  drained_ids: {type: array, items: {type: string}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/groups/{group}/map:
    parameters: [{$ref: '#/components/parameters/GroupName'}]
    get:
      tags: [groups]
      operationId: followGroupMap
      summary: The workers and partitions of a group that have changed since a cursor
      parameters: [*mapSince, *mapWait, {$ref: '#/components/parameters/Consistency'}]
      responses:
        '200':
          description: The changes, which may be none, or the whole map.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupMapChanges'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/groups/{group}/resume:
    parameters: [{$ref: '#/components/parameters/GroupName'}]
    post:
      tags: [groups]
      operationId: resumeGroup
      summary: After a restore, grants again, because no worker from before runs
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses: &groupControl
        '200': {$ref: '#/components/responses/Done'}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/groups/{group}/partitions/{partition}/pin:
    parameters:
      - $ref: '#/components/parameters/GroupName'
      - {name: partition, in: path, required: true, description: '`partition-7`, or the name of a task', schema: {type: string}, example: partition-0}
    put:
      tags: [groups]
      operationId: pinGroupPartition
      summary: Keeps a partition with one worker
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, required: [worker], properties: {worker: {$ref: '#/components/schemas/WorkerName'}}}}}
      responses: *groupControl
    delete:
      tags: [groups]
      operationId: unpinGroupPartition
      summary: Takes a pin back
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses: *groupControl
  /v1/groups/{group}/workers/{worker}:
    parameters: &worker
      - $ref: '#/components/parameters/GroupName'
      - {name: worker, in: path, required: true, description: The id of a worker, schema: {$ref: '#/components/schemas/WorkerName'}, example: pod-1}
    post:
      tags: [groups]
      operationId: renewWorker
      summary: Joins, renews the lease, reports, and waits for other grants
      description: '`docs/develop/workers.md` has the rules that a worker keeps.'
      parameters:
        - name: wait
          in: query
          description: 'How long to wait for grants that differ from `version`: up to 5m, and a third of `ttl` at most'
          schema: {$ref: '#/components/schemas/Duration'}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/WorkerReport'}}}
      responses:
        '200':
          description: The lease is renewed.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/WorkerGrants'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: '`worker_runs`, `partitions_differ`, `group_in_use`, `quota_exceeded`'}
        '410': {$ref: '#/components/responses/WorkerEnded'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [groups]
      operationId: endWorker
      summary: A graceful leave; without `run`, an eviction
      parameters:
        - {name: run, in: query, description: The run whose work has ended, schema: {$ref: '#/components/schemas/WorkerName'}}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200':
          description: The worker has left, or is evicted.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/EndedWorker'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: '`worker_runs`: another run has the id.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/groups/{group}/workers/{worker}/drain:
    parameters: *worker
    post:
      tags: [groups]
      operationId: drainWorker
      summary: Moves its partitions to other workers
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses: *groupControl
  /v1/groups/{group}/workers/{worker}/undrain:
    parameters: *worker
    post:
      tags: [groups]
      operationId: undrainWorker
      summary: Takes a drain back
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses: *groupControl
  /v1/groups/{group}/workers/{worker}/evict:
    parameters: *worker
    post:
      tags: [groups]
      operationId: evictWorker
      summary: Renews its lease no more
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses: *groupControl

  /v1/events:
    get:
      tags: [events]
      operationId: getEvents
      summary: Every change of the cluster, in order
      description: >-
        A long poll, or a stream with `Accept: text/event-stream`. Without `since`, a poll returns immediately without events, with the cursor to
        begin from. A stream may end with `event: end`; its `data` has `reason`, and `resume_after` if it is known.
        At a stalled node, polls that would wait end with 503 and streams with the reason `no_leader`.
      parameters:
        - name: since
          in: query
          description: '`seq` of the last event that the client has. 0 is the beginning. Without it: now.'
          schema: {$ref: '#/components/schemas/EventSeq'}
        - name: types
          in: query
          description: Only events of these types. If all are among `history.older_types`, the request reaches back beyond `events.retain`.
          explode: false
          schema: {type: array, items: {$ref: '#/components/schemas/EventType'}}
        - {name: wait, in: query, description: 'How long a poll waits for an event, 0s to 5m', schema: {type: string, default: 30s}}
        - name: limit
          in: query
          description: Events per response to a poll
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
        - name: Last-Event-ID
          in: header
          description: Of a stream, where the client was. It takes precedence over `since`.
          schema: {$ref: '#/components/schemas/EventSeq'}
      responses:
        '200':
          description: Events, or none when `wait` is over.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            Vary: {$ref: '#/components/headers/Vary'}
            X-Accel-Buffering: {description: '`no`, of a stream: a proxy passes each event on at once.', schema: {type: string}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/EventPage'}}
            text/event-stream: {schema: {type: string}}
        '410': {$ref: '#/components/responses/HistoryCut'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sinks:
    get:
      tags: [events]
      operationId: listSinks
      summary: The hook sinks of this node
      responses:
        '200':
          description: All hook sinks.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [sinks]
                properties:
                  sinks: {type: array, items: {$ref: '#/components/schemas/Sink'}}
                  missing:
                    description: The sinks whose events the node keeps although their sections are gone. Absent if empty.
                    type: array
                    items:
                      type: object
                      required: [name, lag, had_undelivered, seconds_left, backlog_bytes]
                      properties:
                        name: {type: string}
                        lag: {$ref: '#/components/schemas/Count', description: All events after its cursor}
                        had_undelivered: {type: boolean, description: Events that waited when the section disappeared are still undelivered}
                        seconds_left: {$ref: '#/components/schemas/Count', description: The node deletes the backlog after running for this much longer}
                        backlog_bytes: {type: integer, format: int64}
                        backlog_error: {type: string, description: Why the backlog drops or cannot save events}
                  programs:
                    description: The programs that report their hooks to this node. Absent if empty.
                    type: array
                    items: {$ref: '#/components/schemas/Program'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/programs/{name}:
    parameters:
      - name: name
        in: path
        required: true
        description: 'It stays the same when the program restarts: 1 to 64 letters, digits, `.`, `_` and `-`.'
        schema: {type: string}
        example: store
    put:
      tags: [events]
      operationId: reportProgram
      summary: Tells this node how far a program has handled `partition_change`, or has run its callbacks
      description: >-
        The program is then a data hook, for which moves, drains and `can-stop` wait. Send it whenever a value changes, and at least once a
        second. By default, a run is down after 2.5 seconds without a report, and its primaries fail over.
      parameters:
        - $ref: '#/components/parameters/ProgramRun'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              anyOf: [{required: [handled]}, {required: [calls]}]
              additionalProperties: false
              properties:
                calls:
                  type: object
                  description: The program has merge and drop callbacks. Its name is that of its service.
                  required: [map_index]
                  additionalProperties: false
                  properties:
                    map_index: {$ref: '#/components/schemas/LogIndex', description: The program's map is at least this new}
                    running: {type: array, items: {type: string}, description: 'The IDs of the calls that have not returned, even if they are canceled'}
                    finished:
                      type: array
                      description: The calls that have returned without being canceled
                      items: {type: object, required: [id], additionalProperties: false, properties: {id: {type: string}, error: {type: string}}}
                handled: {$ref: '#/components/schemas/EventSeq', description: The program has finished with every `partition_change` up to this event}
                pending_calls: {$ref: '#/components/schemas/Count', description: 'Partitions that it still has to copy without an event, as after its start'}
                missed: {$ref: '#/components/schemas/EventSeq', description: The program was not called for some events up to this one}
                failed_partitions: {type: array, items: {$ref: '#/components/schemas/PartitionId'}, description: The cluster orders these copies again}
                errors: {$ref: '#/components/schemas/HookErrors'}
                failed_count: {$ref: '#/components/schemas/Count', description: 'The number of all failed partitions; by default, of those that are named'}
            example: {handled: 1, pending_calls: 12}
      responses:
        '200':
          description: The node has the report.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                properties:
                  admitted: {type: boolean, description: The cluster has recorded this run. Absent where it records no data hooks.}
                  index: {$ref: '#/components/schemas/LogIndex', description: An older map does not reflect that}
                  lease_ms: {type: integer, description: The run may act as a primary for this long after it has sent the report}
                  calls:
                    type: array
                    description: All calls that should be running now
                    items:
                      type: object
                      required: [id, callback, partition]
                      properties:
                        id: {type: string}
                        callback: {enum: [merge, drop]}
                        partition: {$ref: '#/components/schemas/PartitionId'}
                        source: {type: string, description: A merge reads the service at this address}
        '409': {$ref: '#/components/responses/Conflict', description: '`quota_exceeded`: a node accepts 64 runs at a time. `conflict`: the cluster cannot have callbacks.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [events]
      operationId: endProgram
      summary: Tells this node that a run of a program has ended
      parameters:
        - $ref: '#/components/parameters/ProgramRun'
      responses:
        '200':
          description: The run is down, or was not known.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {type: object}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/programs/{name}/retire:
    parameters:
      - {name: name, in: path, required: true, description: 'The name of a program, or `(callbacks)` for embedded nodes', schema: {type: string}, example: store}
    post:
      tags: [events]
      operationId: retireProgram
      summary: Forgets a program on all nodes where it is down
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200':
          description: Nothing waits for the program on these nodes any more.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {type: object, required: [nodes], properties: {nodes: {$ref: '#/components/schemas/Count'}}}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sinks/{name}:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    get:
      tags: [events]
      operationId: getSink
      summary: One hook sink
      responses:
        '200': {$ref: '#/components/responses/Sink'}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sinks/{name}/pause:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    post:
      tags: [events]
      operationId: pauseSink
      summary: Begins no further delivery, also after a restart
      responses: &changedSink
        '200': {$ref: '#/components/responses/Sink'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: The hook sink cannot do it now.}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sinks/{name}/resume:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    post:
      tags: [events]
      operationId: resumeSink
      summary: Ends a pause
      responses: *changedSink
  /v1/sinks/{name}/reload:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    post:
      tags: [events]
      operationId: reloadSink
      summary: Recreates the hook sink from the current configuration
      responses: *changedSink
  /v1/sinks/{name}/skip:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    post:
      tags: [events]
      operationId: skipSinkEvent
      summary: Skips the event that is being retried, or at which the hook sink has crashed this node twice
      responses: *changedSink
  /v1/sinks/{name}/retire:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    post:
      tags: [events]
      operationId: retireSink
      summary: Deletes this node's backlog of a sink whose section is missing
      responses:
        '200':
          description: The node keeps no more events for the sink.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [events]
                properties:
                  events: {$ref: '#/components/schemas/Count', description: At most this many events were waiting}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sinks/{name}/dead-letters:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    get:
      tags: [events]
      operationId: listDeadLetters
      summary: The events that the hook sink has dead-lettered on this node. A token also needs `events=read`
      parameters:
        - {name: offset, in: query, description: Newer letters to leave out, schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: Letters per response, schema: {type: integer, minimum: 1, maximum: 100, default: 20}}
      responses:
        '200':
          description: The letters, the newest first. A damaged line of the file has only `reason`.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [total, letters]
                properties:
                  total: {type: integer}
                  overwritten: {type: integer, description: Letters that the size limit has removed since the node started. Absent if 0.}
                  letters:
                    type: array
                    items:
                      type: object
                      required: [reason]
                      properties:
                        given_up_at: {type: string, format: date-time}
                        attempts: {type: integer}
                        reason: {type: string}
                        event: {$ref: '#/components/schemas/Event'}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sinks/{name}/dead-letters/{seq}/send:
    parameters:
      - $ref: '#/components/parameters/SinkName'
      - {name: seq, in: path, required: true, description: '`seq` of the event in the letter', schema: {type: integer}, example: 7}
    post:
      tags: [events]
      operationId: sendDeadLetter
      summary: Delivers one dead letter once more, and removes it if the hook sink takes it
      responses: *changedSink
  /v1/dead-letters/{name}:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    get:
      tags: [events]
      operationId: listClusterDeadLetters
      summary: The dead letters that all nodes store for a hook sink. A token also needs `events=read`
      parameters:
        - {name: node, in: query, description: Asks only this node, schema: {$ref: '#/components/schemas/NodeId'}}
        - {name: from, in: query, description: Leaves out the events before this one, schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: Events per response. Several nodes may have a letter about one., schema: {type: integer, minimum: 1, maximum: 100, default: 20}}
      responses:
        '200':
          description: The letters, the oldest first, with one entry for each event and node. A damaged line has only `node` and `reason`.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [scope, nodes, total, letters]
                properties:
                  scope: {enum: [every, leader]}
                  nodes: {$ref: '#/components/schemas/LetterHolders'}
                  total: {type: integer, description: The letters of all nodes that have responded}
                  next: {type: integer, description: '`from` of the next page. Absent on the last one.'}
                  letters:
                    type: array
                    items:
                      type: object
                      required: [node, reason]
                      properties:
                        node: {$ref: '#/components/schemas/NodeId'}
                        seq: {type: integer}
                        given_up_at: {type: string, format: date-time}
                        attempts: {type: integer}
                        reason: {type: string}
                        event: {$ref: '#/components/schemas/Event', description: Absent if the letter exceeds 128 KiB}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/dead-letters/{name}/send:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    post:
      tags: [events]
      operationId: sendClusterDeadLetters
      summary: Delivers the dead letters of all nodes, the oldest first, and stops at the first failure
      description: >-
        One request sends for about a second. Repeat it with `from` set to `next` while the response has `next`. For a sink with
        `scope = leader`, the response is 409 while a node is silent, because that node may have older letters.
      parameters:
        - {name: node, in: query, description: Sends only the letters of this node, schema: {$ref: '#/components/schemas/NodeId'}}
        - {name: from, in: query, description: Leaves out the events before this one, schema: {type: integer, minimum: 0, default: 0}}
        - {name: seq, in: query, description: 'Sends only this event. It excludes `from`.', schema: {type: integer}}
        - {name: force, in: query, description: Sends although a node is silent, schema: {type: boolean, default: false}}
      responses:
        '200':
          description: What this request has delivered. The status is 200 also if a delivery has failed.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [sent, nodes, left]
                properties:
                  sent: {type: integer, description: The letters that were delivered and removed}
                  nodes: {$ref: '#/components/schemas/LetterHolders'}
                  left: {type: integer, description: The letters that the responding nodes still store}
                  last: {type: integer, description: The event that was delivered last}
                  next: {type: integer, description: '`from` of the next request. Absent at the end, and after a failure.'}
                  failed:
                    type: object
                    required: [seq, node, message, outcome]
                    properties:
                      seq: {type: integer}
                      node: {$ref: '#/components/schemas/NodeId'}
                      message: {type: string}
                      outcome: {enum: [not_applied, unknown], description: '`unknown`: the event may have been delivered'}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/sinks/{name}/replay:
    parameters: [{$ref: '#/components/parameters/SinkName'}]
    post:
      tags: [events]
      operationId: replaySink
      summary: Moves the cursor of the hook sink back or forward
      parameters:
        - name: since
          in: query
          required: true
          description: '`seq` of the last event that is not told again'
          schema: {$ref: '#/components/schemas/EventSeq'}
      responses: *changedSink

  /v1/services:
    get:
      tags: [services]
      operationId: listServices
      summary: Every service that has an instance
      parameters:
        - {name: node, in: query, description: 'Counts only the instances on this node, and returns them in `instances`', schema: {$ref: '#/components/schemas/NodeId'}}
      responses:
        '200':
          description: The services by name.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content:
            application/json:
              schema:
                type: object
                required: [services]
                properties:
                  services: {type: array, items: {$ref: '#/components/schemas/ServiceSummary'}}
                  instances: {type: array, description: Only with `node`, items: {$ref: '#/components/schemas/ServiceInstance'}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/services/{name}:
    parameters: [{$ref: '#/components/parameters/ServiceName'}]
    get:
      tags: [services]
      operationId: findService
      summary: The instances of a service
      parameters:
        - {name: passing, in: query, description: Only instances whose checks all pass, schema: {type: boolean, default: false}}
        - {name: tag, in: query, description: Only instances with this tag; may be repeated, schema: {type: string}}
        - {name: node, in: query, description: Only instances of this node, schema: {$ref: '#/components/schemas/NodeId'}}
        - name: changes
          in: query
          description: Returns only what has changed after `since`, and 204 if nothing has
          schema: {type: boolean, default: false}
        - *mapSince
        - *mapWait
      responses:
        '200':
          description: The instances by node and id; none for a service that nobody offers.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content:
            application/json:
              schema:
                type: object
                required: [service, instances]
                properties:
                  service: {type: string}
                  changed_at:
                    $ref: '#/components/schemas/LogIndex'
                    description: Nothing in this response has changed since. Always present without `changes`
                  cursor: {type: string, description: The next request's `since`}
                  full: {type: boolean, description: 'With `changes`: `instances` is the whole list, and not only the new and changed ones'}
                  instances: {type: array, items: {$ref: '#/components/schemas/ServiceInstance'}}
                  removed:
                    description: 'With `changes`: the instances that are gone, or no longer match the filter'
                    type: array
                    items:
                      type: object
                      required: [node, id]
                      properties:
                        node: {$ref: '#/components/schemas/NodeId'}
                        id: {type: string}
        '204':
          description: 'With `changes`: nothing has changed within `wait`. The cursor stays valid.'
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/services/{name}/{id}:
    parameters: [{$ref: '#/components/parameters/ServiceName'}, {$ref: '#/components/parameters/ServiceId'}]
    put:
      tags: [services]
      operationId: registerService
      summary: Registers an instance, or replaces the one with this id
      parameters:
        - &serviceNode
          name: node
          in: query
          description: The node that has the instance and runs its checks, if not this node
          schema: {$ref: '#/components/schemas/NodeId'}
        - $ref: '#/components/parameters/InstanceRun'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/NewService'}}}
      responses:
        '200':
          description: The instance as lookups give it.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/ServiceInstance'}}}
        '404': {$ref: '#/components/responses/NotFound', description: There is no such node.}
        '409':
          $ref: '#/components/responses/Conflict'
          description: '`name_taken`: the configuration of the node has this service, or another one has this check.'
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [services]
      operationId: deregisterService
      summary: Removes an instance; one of a configuration comes back when its node starts again
      parameters:
        - *serviceNode
        - $ref: '#/components/parameters/InstanceRun'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200':
          description: The instance is removed, or the request has a run, and the instance stays for its other runs or its maintenance.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [service, id, node, index]
                properties:
                  service: {type: string}
                  id: {type: string}
                  node: {$ref: '#/components/schemas/NodeId'}
                  index: {$ref: '#/components/schemas/LogIndex'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/services/{name}/{id}/pass:
    parameters: [{$ref: '#/components/parameters/ServiceName'}, {$ref: '#/components/parameters/ServiceId'}]
    post:
      tags: [services]
      operationId: passCheck
      summary: The service reports that it is healthy
      description: For a check with a `ttl`. Any node forwards it to a cluster-wide instance.
      parameters: &report
        - *serviceNode
        - $ref: '#/components/parameters/InstanceRun'
        - {name: check, in: query, description: The id of the check; needed if several have a `ttl`, schema: {type: string}}
        - {name: note, in: query, description: Becomes the `output` of the check, schema: {type: string}}
      responses: &reported
        '200':
          description: The cluster knows the status.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [check, status]
                properties: {check: {type: string}, status: {$ref: '#/components/schemas/CheckStatus'}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/services/{name}/{id}/warn:
    parameters: [{$ref: '#/components/parameters/ServiceName'}, {$ref: '#/components/parameters/ServiceId'}]
    post:
      tags: [services]
      operationId: warnCheck
      summary: The service says that something is not as it should be
      parameters: *report
      responses: *reported
  /v1/services/{name}/{id}/fail:
    parameters: [{$ref: '#/components/parameters/ServiceName'}, {$ref: '#/components/parameters/ServiceId'}]
    post:
      tags: [services]
      operationId: failCheck
      summary: The service says that it cannot serve
      parameters: *report
      responses: *reported
  /v1/services/{name}/{id}/maintenance:
    parameters: &instanceOnNode
      - {$ref: '#/components/parameters/ServiceName'}
      - {$ref: '#/components/parameters/ServiceId'}
      - {name: node, in: query, description: "The instance's node; by default the node that receives the request", schema: {type: string}}
    put:
      tags: [services]
      operationId: beginMaintenance
      summary: Take an instance out of service
      description: If the service is followed, other owners take over the node's primaries. `GET /v1/nodes/{id}` shows those that remain.
      parameters:
        - {name: reason, in: query, description: A note that is shown with the instance, schema: {type: string}}
      responses: &lifecycle
        '200':
          description: The change is committed.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [service, id, node, followed, index]
                properties:
                  service: {type: string}
                  id: {type: string}
                  node: {$ref: '#/components/schemas/NodeId'}
                  followed: {type: boolean, description: Whether partitions follow this service}
                  index: {type: integer, format: int64}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [services]
      operationId: endMaintenance
      summary: End the maintenance of an instance
      description: An instance whose last run has ended during the maintenance, and which has not registered again, is removed.
      responses: *lifecycle
  /v1/services/{name}/{id}/starting:
    parameters: *instanceOnNode
    post:
      tags: [services]
      operationId: announceServiceStart
      summary: Announce that an instance is about to start
      description: Call it after the old process has exited, and start the new one after the response. Its checks are critical until they pass again.
      parameters:
        - {name: complete, in: query, description: The server still has every write that it acknowledged, schema: {type: boolean, default: false}}
        - name: marker
          in: query
          description: The token that was found among the server's data. The start is complete if it is the `next_marker` of the service's previous start on this node. Needs a different `next_marker`
          schema: {type: string, pattern: '^[0-9a-fA-F]{1,16}$'}
        - name: next_marker
          in: query
          description: A new random token, not 0. Store it durably next to `marker` before the request, and delete `marker` after the response. After a failure, send the same two tokens again, which repeats the first verdict. A start without this parameter clears the record
          schema: {type: string, pattern: '^[0-9a-fA-F]{1,16}$'}
      responses:
        '200':
          description: The start is committed, and the server may start.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [service, id, node, followed, index]
                properties:
                  service: {type: string}
                  id: {type: string}
                  node: {$ref: '#/components/schemas/NodeId'}
                  followed: {type: boolean, description: Whether partitions follow this service}
                  index: {type: integer, format: int64}
                  complete: {type: boolean, description: Whether the server counts as having every write that it acknowledged}
                  reason:
                    type: string
                    enum: [no_marker, other_marker, no_record]
                    description: Why a start with `next_marker` is incomplete. A token is recorded, but the request has no `marker` or another one; or none is recorded
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/prometheus-targets:
    get:
      tags: [services]
      operationId: listPrometheusTargets
      summary: Services as targets, for `http_sd_configs` of Prometheus
      parameters:
        - {name: service, in: query, description: Only this service; may be repeated, schema: {type: string}}
        - {name: tag, in: query, description: Only instances with this tag; may be repeated, schema: {type: string}}
        - {name: passing, in: query, description: Only instances whose checks all pass, schema: {type: boolean, default: false}}
      responses:
        '200':
          description: One group for each instance.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  required: [targets, labels]
                  properties:
                    targets: {type: array, items: {type: string}}
                    labels: {type: object, additionalProperties: {type: string}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /v1/rebalance:
    get:
      tags: [rebalance]
      operationId: getRebalance
      summary: The present rebalance and the last one
      parameters: [{$ref: '#/components/parameters/DryRun'}]
      responses:
        '200':
          description: The rebalance. With `dry_run=true`, what would move.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema: {oneOf: [{$ref: '#/components/schemas/Rebalance'}, {$ref: '#/components/schemas/RebalancePreview'}]}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    post:
      tags: [rebalance]
      operationId: startRebalance
      summary: Starts a rebalance
      parameters:
        - $ref: '#/components/parameters/DryRun'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses:
        '200':
          description: With `dry_run=true`, what would move.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/RebalancePreview'}}}
        '202':
          description: The rebalance has started.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema: {type: object, required: [plan], properties: {plan: {$ref: '#/components/schemas/Plan'}}}
        '409': {$ref: '#/components/responses/Conflict', description: 'There is nothing to move, or a rebalance is in progress.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/rebalance/pause:
    post:
      tags: [rebalance]
      operationId: pauseRebalance
      summary: Begins no further move
      parameters: &control
        - name: plan
          in: query
          description: Only if this rebalance is in progress
          schema: {$ref: '#/components/schemas/Plan'}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      responses: &controlled
        '200':
          description: The rebalance as it is now.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Rebalance'}}}
        '409': {$ref: '#/components/responses/Conflict', description: '`stale_plan`: this rebalance is not in progress.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/rebalance/resume:
    post:
      tags: [rebalance]
      operationId: resumeRebalance
      summary: Ends a pause
      parameters: *control
      responses: *controlled
  /v1/rebalance/cancel:
    post:
      tags: [rebalance]
      operationId: cancelRebalance
      summary: Ends the rebalance before it is complete
      parameters: *control
      responses: *controlled
  /v1/rebalance/settings:
    get:
      tags: [rebalance]
      operationId: getRebalanceSettings
      summary: The cluster's settings of rebalancing
      responses:
        '200': {$ref: '#/components/responses/Settings'}
        '409': {$ref: '#/components/responses/Conflict', description: '`rebalance_running`: the settings of a migrated cluster are not committed yet.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    patch:
      tags: [rebalance]
      operationId: changeRebalanceSettings
      summary: Changes the settings that the body names
      parameters: &change
        - $ref: '#/components/parameters/ExpectedVersion'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/RebalanceSettingsChange'}}}
      responses:
        '200': {$ref: '#/components/responses/Settings'}
        '409':
          $ref: '#/components/responses/Conflict'
          description: '`version_conflict`, or `rebalance_running`: `handoff` cannot change now.'
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /v1/cluster/settings:
    get:
      tags: [operation]
      operationId: getClusterSettings
      summary: The settings of the running cluster
      responses:
        '200': {$ref: '#/components/responses/ClusterSettings'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    patch:
      tags: [operation]
      operationId: changeClusterSettings
      summary: Changes the settings that the body names
      parameters: *change
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ClusterSettingsChange'}}}
      responses:
        '200': {$ref: '#/components/responses/ClusterSettings'}
        '409':
          $ref: '#/components/responses/Conflict'
          description: '`version_conflict`'
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /v1/access:
    get:
      tags: [access]
      operationId: getAccess
      summary: What a client without a token may do
      responses:
        '200': {$ref: '#/components/responses/Access'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/access/close:
    post:
      tags: [access]
      operationId: closeAccess
      summary: From now on each request needs a token
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      responses:
        '200': {$ref: '#/components/responses/Access'}
        '409':
          $ref: '#/components/responses/Conflict'
          description: '`no_administrator`: no token has the permission `admin=write`.'
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/access/open:
    post:
      tags: [access]
      operationId: openAccess
      summary: Gives every client full access without a token
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      responses:
        '200': {$ref: '#/components/responses/Access'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/access/self:
    get:
      tags: [access]
      operationId: getOwnAccess
      summary: The identity and the permissions of the client
      responses:
        '200':
          description: The permissions of the token or the client certificate.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/OwnAccess'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/tokens:
    get:
      tags: [access]
      operationId: listTokens
      summary: All tokens, without their secrets
      responses:
        '200':
          description: The tokens.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [tokens]
                properties: {tokens: {type: array, items: {$ref: '#/components/schemas/Token'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/tokens/{name}:
    parameters: [{$ref: '#/components/parameters/TokenName'}]
    get:
      tags: [access]
      operationId: getToken
      summary: A token, without its secret
      responses:
        '200':
          description: The token.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Token'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    put:
      tags: [access]
      operationId: createToken
      summary: Makes a token
      parameters:
        - name: replace
          in: query
          description: A token of this name gets a new secret and these permissions. Without it, such a token is a conflict.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/KnownIndex'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/TokenRequest'}}}
      responses:
        '200':
          description: The new token. No other response has its secret.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/NewToken'}}}
        '409':
          $ref: '#/components/responses/Conflict'
          description: >-
            `token_exists`; `no_administrator`: authentication is enabled, and no other token has the permission `admin=write`; `idempotency_conflict`: the
            first request has made the token, and its secret is not kept.
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
    delete:
      tags: [access]
      operationId: revokeToken
      summary: Revokes the token immediately
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/KnownIndex'}]
      responses:
        '200':
          description: It has ended.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [name, index]
                properties: {name: {type: string}, index: {$ref: '#/components/schemas/LogIndex'}}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          $ref: '#/components/responses/Conflict'
          description: '`no_administrator`: authentication is enabled, and no other token has the permission `admin=write`.'
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

  /consensus/leader:
    get:
      tags: [operation]
      operationId: getLeader
      summary: Who leads
      responses:
        '200':
          description: The leader.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Leader'}}}
        '404': {$ref: '#/components/responses/NotFound', description: There is no leader.}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /consensus/stats:
    get:
      tags: [operation]
      operationId: getConsensusStats
      summary: The consensus of this node
      responses:
        '200':
          description: Role, term and indexes.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/ConsensusStats'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/consensus/transfer:
    post:
      tags: [operation]
      operationId: transferLeadership
      summary: Hands leadership to another node
      parameters:
        - {name: to, in: query, description: The node. Default is the best one., schema: {$ref: '#/components/schemas/NodeId'}}
      responses:
        '200':
          description: The new leader.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema: {type: object, required: [leader_id], properties: {leader_id: {$ref: '#/components/schemas/NodeId'}}}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict', description: 'The node leads already, does not respond, or cannot lead. The leader has not changed.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /openapi.yaml:
    get:
      tags: [operation]
      operationId: getDescription
      summary: This description, as it was when the node was built
      parameters: [{$ref: '#/components/parameters/IfNoneMatch'}]
      responses:
        '200':
          description: The description.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
          content: {application/yaml: {schema: {type: string}}}
        '304':
          description: The client has this description.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/openapi.yaml:
    get:
      tags: [operation]
      operationId: getDescriptionV1
      summary: This description, as it was when the node was built
      parameters: [{$ref: '#/components/parameters/IfNoneMatch'}]
      responses:
        '200':
          description: The description.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
          content: {application/yaml: {schema: {type: string}}}
        '304':
          description: The client has this description.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
            ETag: {$ref: '#/components/headers/ETag'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/check:
    get:
      tags: [operation]
      operationId: check
      summary: Checks the health of all nodes, and advises on each problem
      responses:
        '200':
          description: Also when something is wrong.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Diagnosis'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/status:
    get:
      tags: [operation]
      operationId: getStatus
      summary: This node in detail
      parameters:
        - name: index
          in: query
          description: The log index that `state_hash` is asked for. Default is the newest.
          schema: {$ref: '#/components/schemas/LogIndex'}
        - name: X-ClusterKit-Asker
          in: header
          description: 'Only nodes send it: where the asking node is reached.'
          schema: {type: string}
      responses:
        '200':
          description: The node, its consensus, its cluster and its plugins.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}
        '404': {$ref: '#/components/responses/NotFound', description: The hash at `index` is not kept.}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/node/reload:
    post:
      tags: [operation]
      operationId: reloadNode
      summary: This node takes its configuration as it is now, all of it or nothing
      responses:
        '200':
          description: What has changed in the configuration, and which changes took effect.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/json: {schema: {$ref: '#/components/schemas/Reload'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/load:
    get:
      tags: [operation]
      operationId: getLoad
      summary: Writes, latency and lag of this node in its last five minutes
      responses:
        '200':
          description: A sample for about every 2 s, the oldest first. A node that has just started has none.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema:
                type: object
                required: [samples]
                properties:
                  samples:
                    type: array
                    items:
                      type: object
                      required: [at, length_ms, entries, writes, reads, commits, apply_lag, sink_lag]
                      properties:
                        at: {type: string, format: date-time, description: its end}
                        length_ms: {type: integer}
                        entries: {type: integer, description: log entries that the node has applied}
                        writes: {$ref: '#/components/schemas/TimedCalls'}
                        reads: {$ref: '#/components/schemas/TimedCalls'}
                        commits: {$ref: '#/components/schemas/TimedCalls'}
                        apply_lag: {type: integer, description: entries in its log that it has not applied}
                        sink_lag: {type: integer, description: events that its slowest hook sink is behind}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/plugins:
    get:
      tags: [operation]
      operationId: listPlugins
      summary: The plugins of this node, also those of its hook sinks
      responses:
        '200':
          description: The plugins.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content:
            application/json:
              schema: {type: object, required: [plugins], properties: {plugins: {$ref: '#/components/schemas/Plugins'}}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/snapshot:
    get:
      tags: [operation]
      operationId: getSnapshot
      summary: All replicated data as of now, for `clusterkit snapshot restore`
      parameters: [{$ref: '#/components/parameters/Consistency'}]
      responses:
        '200':
          description: The data. A response that ends before its last chunk is incomplete.
          headers:
            X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
            X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
            X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
            Cache-Control: {$ref: '#/components/headers/CacheControl'}
          content: {application/octet-stream: {}}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/upgrade:
    get:
      tags: [operation]
      operationId: getUpgrade
      summary: The feature level of the cluster and the version of each node
      responses:
        '200': {$ref: '#/components/responses/Upgrade'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}
  /v1/upgrade/finish:
    post:
      tags: [operation]
      operationId: finishUpgrade
      summary: Raises the feature level to the newest one
      responses:
        '200': {$ref: '#/components/responses/Upgrade'}
        '409': {$ref: '#/components/responses/Conflict', description: '`upgrade_needed`: `message` names the nodes that are older.'}
        '4XX': {$ref: '#/components/responses/Refused'}
        '5XX': {$ref: '#/components/responses/Failed'}

components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: 'A token of `PUT /v1/tokens/{name}` or `clusterkit token new`'}
  headers:
    Cluster: {description: 'The id of the cluster. It is absent while the node has none, is a second cluster, or is superseded.', schema: {type: string}}
    Index:
      description: The log index up to which the responding node had applied the log
      required: true
      schema: {$ref: '#/components/schemas/LogIndex'}
    Epoch:
      description: The epoch of the partition map. It rises with every change of owners.
      required: true
      schema: {$ref: '#/components/schemas/Epoch'}
    CacheControl:
      description: '`no-store`; with an `ETag`, `no-cache`: a cache may keep the response, and revalidates it each time.'
      required: true
      schema: {enum: [no-store, no-cache]}
    ETag: {description: 'Changes with the map, not with values', required: true, schema: {type: string}}
    Vary: {description: 'The response depends on `Accept`.', required: true, schema: {const: Accept}}
    VaryByEncoding: {description: The response is large enough to be compressed., schema: {const: Accept-Encoding}}
    Version:
      description: The version of the value that was read, written or deleted
      required: true
      schema: {$ref: '#/components/schemas/Version'}
    LockSession: {description: 'The session that holds the lock on the value, if one does', schema: {$ref: '#/components/schemas/SessionId'}}
    LockIndex: {description: 'The fencing number of this lock', schema: {$ref: '#/components/schemas/LogIndex'}}
    LockDelay: {description: 'With `lock_delayed`: seconds', schema: {type: integer}}
    Age:
      description: >-
        Only with `consistency=local`: milliseconds since this node last heard the leader. `unknown`: not since it was started.
      schema: {type: string, pattern: '^([0-9]+|unknown)$'}
    StateAge:
      description: >-
        Milliseconds since a quorum last confirmed that this node had applied every change. A healthy node reports up to about 300 while it gets
        such requests several times per second, and up to about 1,300 otherwise. Add the time since you sent the request. Treat `unknown` as too old.
      schema: {type: string, pattern: '^([0-9]+|unknown)$'}
    RetryAfter: {description: Seconds; on every 503, required: true, schema: {type: integer}}
    Allow: {description: 'With 405: the methods that are possible', schema: {type: string}}
    OldestSeq: {description: 'From this event on, all of the requested types are retained', required: true, schema: {$ref: '#/components/schemas/EventSeq'}}

  parameters:
    NodeId: {name: id, in: path, required: true, description: The id of a node, schema: {$ref: '#/components/schemas/NodeId'}, example: node-1}
    PartitionId:
      name: id
      in: path
      required: true
      description: '`partition-7` or `7`'
      schema: {type: string, pattern: '^(partition-)?[0-9]+$'}
      example: partition-7
    ServiceName: {name: name, in: path, required: true, description: The name of a service, schema: {type: string}, example: web}
    ServiceId:
      name: id
      in: path
      required: true
      description: Unique on the node, whatever the name of the service
      schema: {type: string, minLength: 1, maxLength: 128}
      example: web-1
    SessionId:
      name: id
      in: path
      required: true
      description: The id of a session
      schema: {$ref: '#/components/schemas/SessionId'}
      example: 0a7c4e15-20b1-8d3f-8a66-5e0d9c72b4f1
    GroupName: {name: group, in: path, required: true, description: The name of a group, schema: {type: string, pattern: '^[a-z0-9_-]{1,63}$'}, example: mail}
    ProgramRun: {name: run, in: query, description: 'It tells the processes of one program apart, and has the form of its name', schema: {type: string}}
    SinkName: {name: name, in: path, required: true, description: The name of a hook sink, schema: {type: string}, example: log}
    TokenName:
      name: name
      in: path
      required: true
      description: '1 to 64 of a-z, 0-9, `.`, `_` and `-`. `certificate:` and the name in a client certificate: the permissions of that client.'
      schema: {type: string}
      example: deploy
    Consistency:
      name: consistency
      in: query
      description: '`local`: what this node has, also without a majority'
      schema: {enum: [linearizable, local], default: linearizable}
    KeySpace:
      name: space
      in: query
      description: '`consul`: the keys written through the Consul API, a separate key space with the same permissions'
      schema: {enum: [values, consul], default: values}
    DryRun: {name: dry_run, in: query, description: 'Only tells what would move', schema: {type: boolean, default: false}}
    ExpectedVersion:
      name: cas
      in: query
      description: 'The version that must be the present one, otherwise 409 `version_conflict`. 0: there must be none.'
      schema: {$ref: '#/components/schemas/Version'}
    FenceGroup:
      name: group
      in: query
      description: 'With `partition` and `epoch`: the change is applied only while this grant is held, otherwise 409 `fenced`.'
      schema: {type: string}
    FencePartition: {name: partition, in: query, description: The partition or task of that grant, schema: {type: string}}
    FenceEpoch: {name: epoch, in: query, description: The epoch of that grant, schema: {$ref: '#/components/schemas/LogIndex'}}
    FenceLock:
      name: lock
      in: query
      description: 'With `lock_index`: the change is applied only while the lock on this key is held, otherwise 409 `fenced`.'
      schema: {type: string}
    FenceLockIndex: {name: lock_index, in: query, description: The fencing number of that lock, schema: {$ref: '#/components/schemas/LogIndex'}}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: A new one for each change. A change is applied once, however often it is sent.
      schema: {type: string, minLength: 1, maxLength: 255}
    KnownIndex:
      name: X-ClusterKit-Index
      in: header
      description: >-
        With `Idempotency-Key`: the index of a response that the client had before it first sent the change. A key that is too old to be
        known is then refused.
      schema: {$ref: '#/components/schemas/LogIndex'}
    InstanceRun:
      name: X-ClusterKit-Run
      in: header
      description: >-
        A random number, not 0, that identifies the process. An instance that several processes have registered with the same address and
        port stays until the last of them deregisters.
      schema: {type: string, pattern: '^[0-9a-fA-F]{1,16}$'}
    IfNoneMatch: {name: If-None-Match, in: header, description: '`ETag` of the response that the client has', schema: {type: string}}

  responses:
    Upgrade:
      description: How far the upgrade is.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content: {application/json: {schema: {$ref: '#/components/schemas/Upgrade'}}}
    Access:
      description: Who may do something.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content: {application/json: {schema: {$ref: '#/components/schemas/Access'}}}
    ClusterSettings:
      description: The settings.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content: {application/json: {schema: {$ref: '#/components/schemas/ClusterSettings'}}}
    Settings:
      description: The settings.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content: {application/json: {schema: {$ref: '#/components/schemas/RebalanceSettings'}}}
    Sink:
      description: The hook sink as it is now.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content: {application/json: {schema: {$ref: '#/components/schemas/Sink'}}}
    Session:
      description: The session.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
        X-ClusterKit-Age-Ms: {$ref: '#/components/headers/Age'}
      content: {application/json: {schema: {$ref: '#/components/schemas/Session'}}}
    WrittenValue:
      description: The change is durable on a majority.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
        X-ClusterKit-Version: {$ref: '#/components/headers/Version'}
        X-ClusterKit-Lock-Index: {$ref: '#/components/headers/LockIndex'}
      content: {application/json: {schema: {$ref: '#/components/schemas/WrittenValue'}}}
    Stores:
      description: The application stores.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content:
        application/json:
          schema:
            type: object
            required: [stores, problems]
            properties:
              stores: {$ref: '#/components/schemas/Stores'}
              problems: {type: array, items: {type: string}, description: 'For people: what is wrong, and what helps'}
              rolled_back:
                description: The partitions that continued without the data of their last in-sync owner in the last 24 hours. Absent if empty.
                type: array
                items:
                  type: object
                  required: [partition, at]
                  properties: {partition: {type: string}, at: {type: string, format: date-time}}
    OwnedPartitions:
      description: The partitions that the node owns.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
        X-ClusterKit-Age-Ms: {$ref: '#/components/headers/StateAge'}
      content: {application/json: {schema: {$ref: '#/components/schemas/OwnedPartitions'}}}
    ChangedPartition:
      description: The partition after the change.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content: {application/json: {schema: {$ref: '#/components/schemas/ChangedPartition'}}}
    Done:
      description: It is done.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content:
        application/json:
          schema: {type: object, required: [index], properties: {index: {$ref: '#/components/schemas/LogIndex'}}}
    NotFound:
      description: What the path or a parameter names is not there.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content:
        application/json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Error'
              - properties: {error: {properties: {code: {enum: [not_found]}}}}
    Conflict:
      description: The present state forbids it. Nothing was changed.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
        Retry-After: {$ref: '#/components/headers/LockDelay'}
      content:
        application/json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Error'
              - properties:
                  error:
                    properties:
                      code:
                        enum:
                          - conflict
                          - version_conflict  # `cas` names another version than `version` of this response
                          - quota_exceeded
                          - locked  # by another session; `message` names it
                          - lock_delayed  # nobody gets the lock before `Retry-After` is over
                          - not_locked
                          - check_fails  # a session cannot depend on it now
                          - no_session  # it has ended, or never was
                          - fenced  # the grant or the lock that the write names is over
                          - worker_runs  # another run has the worker's id
                          - partitions_differ  # from those of the group
                          - group_in_use  # it has workers, or is being deleted
                          - upgrade_needed  # some nodes are too old for it; the message names them
                          - idempotency_conflict  # the key came with another request before
                          - idempotency_expired  # the key was used, and its result is forgotten; outcome unknown
                          - token_exists
                          - no_administrator  # nobody could open access again
                          - name_taken  # by another service
                          - not_waiting
                          - foreign_data  # the application store has the data of another cluster
                          - rebalance_running
                          - rebalance_paused
                          - stale_plan
                          - stale_map_epoch
                          - stale_node
                          - illegal_transition  # not from the present status of the node
                          - last_copy
                          - last_node
                          - node_unavailable
                          - cluster_exists
                          - duplicate_node
                          - duplicate_member
                          - member_removed
    Gone:
      description: The member was removed. Its data directory cannot come back.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content:
        application/json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Error'
              - properties: {error: {properties: {code: {enum: [gone]}}}}
    WorkerEnded:
      description: The worker was evicted, or its lease has expired. It stops all work, and asks again.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
      content:
        application/json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Error'
              - properties: {error: {properties: {code: {enum: [worker_ended]}}}}
    HistoryCut:
      description: The events after `since` are no longer retained. Get the current cursor, read the state, then continue from that cursor.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
        Vary: {$ref: '#/components/headers/Vary'}
        X-ClusterKit-Oldest-Seq: {$ref: '#/components/headers/OldestSeq'}
      content:
        application/json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Error'
              - properties: {error: {properties: {code: {enum: [history_cut]}}}}
    Refused:
      description: The request is wrong; `message` says what. Nothing was changed.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
        Allow: {$ref: '#/components/headers/Allow'}
        WWW-Authenticate: {description: 'With 401: `Bearer`', schema: {const: Bearer}}
        Retry-After: {description: 'With 429: seconds', schema: {type: integer}}
      content:
        application/json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Error'
              - properties:
                  error:
                    properties:
                      code:
                        enum:
                          - invalid  # 400
                          - invalid_argument  # 400
                          - unauthorized  # 401: no token where one is needed, or a wrong or expired one
                          # 403: the token lacks a permission, which `message` names; a browser's page of another origin; a host that
                          # `http.allowed_hosts` does not name
                          - forbidden
                          - method_not_allowed  # 405
                          - request_timeout  # 408
                          - too_large  # 413
                          - value_too_large  # 413
                          - target_too_long  # 414
                          - unsupported_media_type  # 415
                          - expectation_failed  # 417
                          - too_many_requests  # 429: too many failed logins or writes from this address
                          - headers_too_large  # 431
    Failed:
      description: >-
        This node could not do it. 503: nothing was changed; try again, here or at another node. 500 and 504: a change may have been made;
        repeat it with its `Idempotency-Key`.
      headers:
        X-ClusterKit-Index: {$ref: '#/components/headers/Index'}
        X-ClusterKit-Epoch: {$ref: '#/components/headers/Epoch'}
        X-ClusterKit-Cluster: {$ref: '#/components/headers/Cluster'}
        Cache-Control: {$ref: '#/components/headers/CacheControl'}
        Retry-After: {description: Seconds; on every 503, schema: {type: integer}}
      content:
        application/json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Error'
              - properties:
                  error:
                    properties:
                      code:
                        enum:
                          - internal  # 500
                          - not_implemented  # 501
                          - no_leader  # 503
                          - not_leader  # 503: leadership moved before the request was logged
                          - not_ready  # 503: this node is not yet part of a cluster
                          - wrong_cluster  # 503: this node belongs to another cluster than the client
                          - stale_map  # 503: this node may no longer be the primary that its map names
                          - unavailable  # 503: this node is stopping, or too much is in progress
                          - no_space  # 503: a disk or the memory is full
                          - timeout  # 504
                          - outcome_unknown  # 504
                          - version_not_supported  # 505

  schemas:
    HashConfig:
      type: object
      description: The number of the partition is the first 4 bytes of the MD5 of the key, modulo `modulo`.
      required: [algorithm, encoding, modulo, format]
      properties:
        algorithm: {const: md5}
        encoding: {const: big_endian_uint32}
        modulo: {$ref: '#/components/schemas/Count'}
        format: {const: partition-%d}
    LastSync:
      type: [string, 'null']
      format: date-time
      description: When this node last heard the leader, or as the leader a majority. Null before it knows of a cluster.
    NodeShare: {type: object, required: [primaries, copies], properties: {primaries: {type: integer}, copies: {type: integer}}}
    TimedCalls:
      type: object
      description: Writes and linearizable reads that the node has served, and commits as the leader.
      required: [count, time_us]
      properties: {count: {type: integer}, time_us: {type: integer, description: of all together}}
    Error:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [code, message, outcome]
          properties:
            code: {type: string, description: What programs go by}
            message: {type: string, description: For people}
            version: {$ref: '#/components/schemas/Version', description: 'Only with `version_conflict`: the present version. 0: there is none.'}
            condition: {$ref: '#/components/schemas/Count', description: 'Only of a transaction: the condition that does not hold, from 0'}
            outcome:
              description: '`not_applied`: nothing was changed. `unknown`: the change may have been made, or may still be. `n/a`: none was asked for.'
              enum: [not_applied, unknown, n/a]

    Count: {type: integer, minimum: 0}
    LogIndex: {type: integer, format: int64, minimum: 0, description: Place in the log}
    Epoch: {type: integer, format: int64, minimum: 0, description: Rises with every change of owners}
    Term: {type: integer, format: int64, minimum: 0, description: The term of a leader}
    Version: {type: integer, format: int64, minimum: 0, description: Rises with every write}
    EventSeq: {type: integer, format: int64, minimum: 0, description: 'Number of an event: 1, 2, 3 … without a hole, the same on every node'}
    Plan: {type: integer, format: int64, minimum: 0, description: Number of a rebalance}
    Time: {type: string, format: date-time}
    Hex64: {type: string, pattern: '^[0-9a-f]{16}$'}
    NodeId: {type: string, description: '`node.id` of the configuration of a node'}
    NodeIds: {type: array, items: {$ref: '#/components/schemas/NodeId'}}
    PartitionId: {type: string, pattern: '^partition-[0-9]+$'}
    PartitionIds: {type: array, items: {$ref: '#/components/schemas/PartitionId'}}
    Services: {type: object, additionalProperties: {type: string}, description: 'Address by name of service: `{"search":"127.0.0.1:7000"}`'}
    HealthStatus:
      description: '`degraded`: something is not healthy. `critical`: data without a live owner, or half of the nodes are gone.'
      enum: [healthy, degraded, critical]
    Handoff: {enum: [immediate, acknowledged, safe], description: When a new owner takes over}

    Sentences: {type: array, items: {type: string}}
    Since: {type: [string, 'null'], format: date-time, description: 'null: not known'}
    Diagnosis:
      type: object
      required: [well, subjects, age_ms, nodes]
      properties:
        well: {type: boolean}
        subjects:
          type: array
          items:
            type: object
            required: [subject, well, summary, findings]
            properties:
              subject: {type: string}
              well: {type: boolean}
              known: {type: boolean, description: 'False if a silent node or a missing leader may hide a problem, even if `well` is true. The summary says which.'}
              summary: {type: string}
              findings: {$ref: '#/components/schemas/Sentences'}
              warnings: {$ref: '#/components/schemas/Sentences', description: 'Standing risks, which do not affect `well`. The summary repeats them.'}
        age_ms: {type: integer, description: Time since the nodes were queried}
        nodes:
          type: array
          items:
            type: object
            required: [id, address, status, answers, silence, problem, warnings, applied_index, lag, sinks_known, sinks]
            properties:
              id: {$ref: '#/components/schemas/NodeId'}
              address: {type: string}
              status: {type: string, description: Empty for a node that is in no cluster yet}
              answers: {type: boolean}
              silence: {type: string, description: Why it does not respond}
              problem: {type: string}
              warnings: {$ref: '#/components/schemas/Sentences'}
              applied_index: {type: integer}
              lag: {type: integer, description: Log entries behind what this node knows to be committed}
              stall: {type: string, description: What the node's requests wait for. Present only while it is stalled.}
              disk_delay_ms: {type: integer, format: int64, description: Present only while the node's disk is slow or hangs}
              sinks_known: {type: boolean}
              sinks:
                type: array
                items:
                  type: object
                  required: [name, state, lag, last_error]
                  properties:
                    kept: {type: integer, description: Partitions that a copy hook's server keeps because nobody has copied them}
                    dead_letters_stored: {type: integer}
                    retrying: {const: true}
                    failing: {const: true}
                    name: {type: string}
                    state: {type: string}
                    lag: {type: integer}
                    last_error: {type: string, description: 'Empty without the permission `admin=read`'}
    Explanation:
      type: object
      required: [subject, kind, summary, since, reasons, waiting]
      properties:
        subject: {type: string}
        kind: {enum: [partition, node, group_partition]}
        summary: {type: string}
        since: {$ref: '#/components/schemas/Since'}
        reasons: {$ref: '#/components/schemas/Sentences'}
        waiting:
          type: array
          items:
            type: object
            required: [for, since, remedy]
            properties: {for: {type: string}, since: {$ref: '#/components/schemas/Since'}, remedy: {type: string}}
    Simulation:
      type: object
      required: [summary, findings, copies_moved, moves, nodes, offline, last_copies]
      properties:
        summary: {type: string}
        findings: {$ref: '#/components/schemas/Sentences'}
        copies_moved: {type: integer}
        first_copy_after_ms: {type: integer, description: 'How long the leader waits before the first copy, as for a grace period'}
        moves:
          type: array
          items:
            type: object
            required: [partition, from, to]
            properties:
              partition: {$ref: '#/components/schemas/PartitionId'}
              from: {$ref: '#/components/schemas/NodeIds'}
              to: {$ref: '#/components/schemas/NodeIds'}
        nodes:
          type: array
          items:
            type: object
            required: [id, zone, weight, change, before, after]
            properties:
              id: {$ref: '#/components/schemas/NodeId'}
              zone: {type: string}
              weight: {type: integer}
              change: {enum: ['', added, removed, failed]}
              before: {$ref: '#/components/schemas/NodeShare'}
              after: {$ref: '#/components/schemas/NodeShare'}
        offline: {$ref: '#/components/schemas/PartitionIds', description: Without a live copy before anything is copied}
        last_copies: {$ref: '#/components/schemas/PartitionIds', description: 'With only one then, where the cluster wants more'}
    OwnerHistory:
      type: object
      required: [partition, changes]
      properties:
        partition: {$ref: '#/components/schemas/PartitionId'}
        changes:
          type: array
          items:
            type: object
            required: [at, until, epoch, primary, replicas, reason, cause, certain]
            properties:
              at: {$ref: '#/components/schemas/Time'}
              until: {type: [string, 'null'], format: date-time, description: null for the present owners}
              epoch: {type: integer}
              primary: {type: string, description: 'Empty: there was no owner'}
              replicas: {$ref: '#/components/schemas/NodeIds'}
              reason: {type: string, description: 'As in the event `partition_change`; or `upgrade`, `restore`'}
              cause: {type: string, description: The reason in words}
              certain: {type: boolean, description: 'false: a restore follows, and other owners may have come in between'}

    Readiness:
      type: object
      required: [ready, nodes, partitions, valid_partitions]
      properties:
        ready: {type: boolean}
        nodes: {$ref: '#/components/schemas/Count'}
        partitions: {$ref: '#/components/schemas/Count'}
        valid_partitions: {$ref: '#/components/schemas/Count', description: Partitions with a live primary}
        message: {type: string, description: Why the node is not ready}
        warnings: &warnings {type: array, items: {type: string}, description: What an operator should see to}
    DetailedHealth:
      type: object
      required: [healthy, node_id, node_name, is_leader, node_count, partition_count, raft_state, last_sync, uptime, cluster]
      properties:
        healthy: {type: boolean}
        node_id: {$ref: '#/components/schemas/NodeId'}
        node_name: {type: string}
        is_leader: {type: boolean}
        node_count: {$ref: '#/components/schemas/Count'}
        partition_count: {$ref: '#/components/schemas/Count'}
        raft_state: {$ref: '#/components/schemas/RaftState'}
        last_sync: {$ref: '#/components/schemas/LastSync'}
        age_ms: &age
          type: [integer, 'null']
          format: int64
          description: The time since `last_sync`. What the node shows of the others may be as old.
        uptime: {type: string, description: 'As in `1h2m3.5s`'}
        engine: {$ref: '#/components/schemas/Engine'}
        serving: {$ref: '#/components/schemas/Serving'}
        cluster:
          type: object
          required: [status, healthy_nodes, total_nodes, unhealthy_node_ids, partitions_offline, partitions_under_replicated, reasons]
          properties:
            status: {$ref: '#/components/schemas/HealthStatus'}
            healthy_nodes: {$ref: '#/components/schemas/Count'}
            total_nodes: {$ref: '#/components/schemas/Count'}
            unhealthy_node_ids: {$ref: '#/components/schemas/NodeIds'}
            partitions_offline: {$ref: '#/components/schemas/Count'}
            disks_per_write: {$ref: '#/components/schemas/Count', description: How many disks have a write when it is acknowledged}
            partitions_under_replicated: {$ref: '#/components/schemas/Count'}
            reasons: {type: array, items: {type: string}, description: Why the cluster is not healthy}
    Serving:
      type: object
      description: What the writes and linearizable reads of this node wait for. It is absent while they complete and the disk is not slow.
      required: [stalled]
      properties:
        stalled: {type: boolean, description: The node is not ready for this reason. It stays false while only writes wait for disk space.}
        writes_wait: {type: boolean, description: This field and the next three are present only while requests do not complete.}
        reads_wait: {type: boolean}
        waits_for:
          type: array
          items:
            type: object
            required: [cause]
            properties:
              cause: {type: string, enum: [disk, full_disk, link, leader, engine, catch_up, node_loop, consensus]}
              node: {type: string, description: The node with that disk or link. It is empty if its ID is not known.}
        message: {type: string}
        disk_delay_ms: {type: integer, format: int64, description: How long a write to this node's disk has taken. Present only while the disk is slow or hangs.}
    Engine:
      type: object
      description: Only where the consensus keeps its log in an outside engine, such as etcd. As this node sees it; what is unknown is left out.
      required: [name, quorum_outside, up, failover_ms]
      properties:
        name: {type: string}
        quorum_outside: {type: boolean, description: 'The nodes do not vote, and any one of them can lead.'}
        up: {type: boolean, description: False while the problem stops the writes of this node}
        problem: {enum: [unreachable, no_quorum, denied, full, nearly_full, deleted, rewound, foreign, superseded, duplicate, other]}
        message: {type: string, description: The problem and its remedy in one line}
        failover_ms: {type: integer, format: int64, description: From the death of a leader until another node can be elected}
        disks_per_write: {$ref: '#/components/schemas/Count'}
        max_command_bytes: {type: integer, format: int64}
        used_bytes: {type: integer, format: int64}
        quota_bytes: {type: integer, format: int64}
        lease_holders: {$ref: '#/components/schemas/NodeIds'}
    RaftState: {enum: [Leader, Follower, Candidate, Learner, Shutdown, not_initialized]}
    MetricsSummary:
      type: object
      required: [node_count, partition_count, request_count, error_count, last_sync, is_leader, raft_state, uptime_seconds]
      properties:
        node_count: {$ref: '#/components/schemas/Count'}
        partition_count: {$ref: '#/components/schemas/Count'}
        request_count: {type: integer, format: int64}
        error_count: {type: integer, format: int64}
        last_sync: {$ref: '#/components/schemas/LastSync'}
        is_leader: {type: boolean}
        raft_state: {$ref: '#/components/schemas/RaftState'}
        uptime_seconds: {type: integer, format: int64}

    Node:
      type: object
      required: [id, ip, name, status, zone, weight, incarnation, last_seen_at]
      properties:
        id: {$ref: '#/components/schemas/NodeId'}
        ip: {type: string, description: '`host:port` of the HTTP API. In `/cluster`, `:port` with `http.ip_format = port`.'}
        name: {type: string}
        status:
          description: '`joining`, `active`, `suspect` and `draining` are live. `down` may return. `left` was drained.'
          enum: [joining, active, suspect, down, draining, left]
        services: {$ref: '#/components/schemas/Services'}
        zone: {type: string}
        weight: {$ref: '#/components/schemas/Count'}
        role: {enum: [leader, voter, learner, follower], description: '`follower` where nodes do not vote'}
        voter: {type: boolean, description: 'Present, and false, if the node has `node.voter = false`. `role` says whether it still votes.'}
        incarnation: {type: integer, format: int64, description: Rises with every life of the node}
        last_seen_at: {$ref: '#/components/schemas/Time', description: 'Of a live node, its last change of status'}
        application: {enum: [passing, maintenance, failed], description: 'The followed service, if the node has ever had it'}
        unknown_data: {type: boolean, description: The followed service may have data from before the node joined}
        marker_missing: {type: boolean, description: The latest start of `announced_service` found no marker although one was recorded}
        announced_service: {type: string, description: The service that announces its starts on this node}
        no_data_hook: {type: boolean, description: 'The application has not started on this node, although it has on others, so writes skip it'}
        no_partitions:
          type: object
          description: Only while an active node gets no further partitions
          required: [reason]
          properties: {reason: {type: string}, until: {$ref: '#/components/schemas/Time'}}
    NodeDetails:
      allOf:
        - $ref: '#/components/schemas/Node'
        - type: object
          required: [member, transport_address, version, joined_at, drain_requested, partitions]
          properties:
            member: {$ref: '#/components/schemas/Hex64', description: Belongs to the data directory}
            transport_address: {type: string}
            version: {type: string, description: 'Version and feature level: `0.9.0+level.8`'}
            joined_at: {$ref: '#/components/schemas/Time'}
            drain_requested: {type: boolean}
            drain_waits_for: {type: string, description: 'What a drain waits for, and the remedy'}
            partitions_not_in_sync: {$ref: '#/components/schemas/Count', description: Only with `handoff = safe`}
            partitions:
              type: object
              required: [primary, replica]
              properties:
                primary: {$ref: '#/components/schemas/PartitionIds'}
                replica: {$ref: '#/components/schemas/PartitionIds'}
    CostOfDrain:
      type: object
      required: [dry_run, node, partitions_to_move, live_nodes, copies, nodes_that_may_fail]
      properties:
        dry_run: {const: true}
        node: {$ref: '#/components/schemas/NodeId'}
        partitions_to_move: {$ref: '#/components/schemas/Count'}
        copies_dropped: {$ref: '#/components/schemas/Count', description: Those of its partitions that get no new owner in its place}
        drain_waits_for: {type: string, description: Present if the drain would not end by itself. It says why}
        live_nodes: {$ref: '#/components/schemas/Count'}
        copies: {$ref: '#/components/schemas/Count', description: Of each partition}
        disks_per_write: {$ref: '#/components/schemas/Count', description: Absent only if an outside engine does not tell}
        nodes_that_may_fail: {$ref: '#/components/schemas/Count', description: 'Of the voters; all but one where nodes do not vote'}
    RemovedNode:
      type: object
      required: [node_id, index]
      properties: {node_id: {$ref: '#/components/schemas/NodeId'}, index: {$ref: '#/components/schemas/LogIndex'}}
    NodePage:
      type: object
      required: [nodes, total, offset, limit, has_more, next_offset]
      properties:
        nodes: {type: array, items: {$ref: '#/components/schemas/Node'}}
        total: {$ref: '#/components/schemas/Count'}
        offset: {$ref: '#/components/schemas/Count'}
        limit: {$ref: '#/components/schemas/Count'}
        has_more: {type: boolean}
        next_offset: {$ref: '#/components/schemas/Count'}
        has_leader: {const: false, description: 'Only from a node that is cut off: the list may be as old as `age_ms`'}
        age_ms: *age
    JoinRequest:
      type: object
      required: [node, transport_address]
      properties:
        node:
          type: object
          required: [id, ip, member]
          properties:
            id: {$ref: '#/components/schemas/NodeId'}
            ip: {type: string, description: '`host:port` of the HTTP API'}
            name: {type: string, description: Default is `id`}
            zone: {type: string}
            weight: {type: integer, minimum: 0, maximum: 4294967295, default: 1}
            voter: {type: boolean, default: true, description: 'With false, the node gets no vote'}
            version: {type: string, description: 'Version and feature level: `0.9.0+level.8`. A level below that of the cluster is refused.'}
            member: {$ref: '#/components/schemas/Hex64', description: Belongs to the data directory}
            boot: {$ref: '#/components/schemas/Hex64', description: The start of the node. Required of a member that is there.}
            services:
              oneOf: [{$ref: '#/components/schemas/Services'}, {type: array, items: {$ref: '#/components/schemas/Service'}}]
        transport_address: {type: string, description: Where the leader must reach the member}
        transport_key: {type: string, pattern: '^([0-9a-f]{2})*$'}
        cluster_id: {$ref: '#/components/schemas/Hex64', description: 'This field and those below: what the node expects of the cluster'}
        cluster_name: {type: string}
        partition_count: {$ref: '#/components/schemas/Count'}
        protocol: {$ref: '#/components/schemas/Count'}
        previous_boot: {$ref: '#/components/schemas/Hex64'}
        transport: {type: string, description: Id of the node's transport plugin}
        consensus: {type: string, description: Id of the node's consensus plugin}
    Service:
      type: object
      required: [service]
      properties:
        service: {type: string}
        id: {type: string}
        address: {type: string}
        port: {type: integer, minimum: 0, maximum: 65535}
        tags: {type: array, items: {type: string}}
        meta: {type: object, additionalProperties: {type: string}}
    CheckStatus: {enum: [passing, warning, critical]}
    ServiceSummary:
      type: object
      required: [service, instances, passing, warning, critical, tags]
      properties:
        service: {type: string}
        instances: {$ref: '#/components/schemas/Count'}
        passing: {$ref: '#/components/schemas/Count'}
        warning: {$ref: '#/components/schemas/Count'}
        critical: {$ref: '#/components/schemas/Count'}
        tags: {type: array, items: {type: string}, description: Of all instances}
    ServiceWeights:
      type: object
      properties:
        passing: {type: integer, minimum: 0, maximum: 65535, default: 1}
        warning: {type: integer, minimum: 0, maximum: 65535, default: 1}
    ServiceInstance:
      type: object
      required: [service, id, node, address, port, status, tags, meta, weights, enable_tag_override, configured, checks, created_at, changed_at, problem]
      properties:
        service: {type: string}
        id: {type: string, description: Unique on the node}
        node: {$ref: '#/components/schemas/NodeId'}
        address: {type: string, description: 'A host: that of the node unless the service has one'}
        port: {type: integer, minimum: 0, maximum: 65535, description: '0: none'}
        status: {$ref: '#/components/schemas/CheckStatus', description: 'The worst of its checks; `critical` while its node is down'}
        tags: {type: array, items: {type: string}}
        meta: {type: object, additionalProperties: {type: string}}
        weights: {$ref: '#/components/schemas/ServiceWeights'}
        enable_tag_override: {type: boolean}
        cluster_wide: {type: boolean, description: Present only if true}
        configured: {type: boolean, description: By the configuration of its node}
        checks: {type: array, items: {$ref: '#/components/schemas/ServiceCheck'}}
        created_at: {$ref: '#/components/schemas/LogIndex'}
        changed_at: {$ref: '#/components/schemas/LogIndex'}
        problem: {type: string, description: 'For people: why it is not passing, in one line; else empty'}
    ServiceCheck:
      type: object
      required: [id, name, kind, status, output, notes, changed_at]
      properties:
        id: {type: string}
        name: {type: string}
        kind: {enum: [ttl, http, tcp, grpc, script]}
        status: {$ref: '#/components/schemas/CheckStatus'}
        output: {type: string, description: 'Up to 4 KiB. While the status stays, it is updated within seconds, or within 5 minutes if the check passes.'}
        notes: {type: string}
        target: {type: string, description: 'URL with `***` for user, password and query, host:port, host:port/service or program. An existing check that is updated with this text keeps its URL. A new check needs the real URL.'}
        ttl: {$ref: '#/components/schemas/Duration'}
        interval: {$ref: '#/components/schemas/Duration'}
        timeout: {$ref: '#/components/schemas/Duration'}
        deregister_after: {$ref: '#/components/schemas/Duration'}
        tls: {const: true}
        no_redirects: {const: true}
        successes_before_passing: {type: integer, minimum: 1}
        failures_before_warning: {type: integer, minimum: 1}
        failures_before_critical: {type: integer, minimum: 1}
        output_bytes: {type: integer, minimum: 1, maximum: 4096}
        changed_at: {$ref: '#/components/schemas/LogIndex', description: When the status changed}
    NewService:
      type: object
      properties:
        address: {type: string, description: 'A host. If it is omitted, `0.0.0.0` or `::`, the host of the node is published.'}
        port: {type: integer, minimum: 0, maximum: 65535}
        tags: {type: array, items: {type: string}}
        meta: {type: object, additionalProperties: {type: string}}
        weights: {$ref: '#/components/schemas/ServiceWeights'}
        enable_tag_override: {type: boolean, default: false}
        cluster_wide: {type: boolean, default: false, description: Replaces this id on all nodes. Needs `address`.}
        checks: {type: array, maxItems: 32, items: {$ref: '#/components/schemas/NewCheck'}}
    NewCheck:
      type: object
      description: 'One of `ttl`, `http`, `tcp`, `grpc` and `script` says what it is.'
      properties:
        ttl: {$ref: '#/components/schemas/Duration', description: 'The service reports at least so often; 0: what it says stays'}
        http: {type: string, description: 'A URL: 2xx is passing, 429 warning, all else critical'}
        tcp: {type: string, description: 'host:port that takes a connection'}
        grpc: {type: string, description: 'host:port or host:port/service, where the health service of gRPC says SERVING'}
        script: {type: array, items: {type: string}, description: 'A program and its arguments: exit code 0 is passing, 1 warning, all else critical'}
        id: {type: string, description: 'Unique on the node; `service:ID` if not given, of several `service:ID:1` and so on'}
        name: {type: string}
        notes: {type: string}
        status: {$ref: '#/components/schemas/CheckStatus', description: 'Until the first result; `critical` if not given'}
        interval: {$ref: '#/components/schemas/Duration', description: 'Not for `ttl`; 10s if not given'}
        timeout: {$ref: '#/components/schemas/Duration', description: 'Not for `ttl`; 10s if not given'}
        deregister_after: {$ref: '#/components/schemas/Duration', description: Removes a service that is critical for this long outside maintenance}
        method: {type: string, description: 'For `http`; GET if not given'}
        headers: {type: object, additionalProperties: {type: string}, description: Never shown}
        body: {type: string, description: Never shown}
        any_certificate: {type: boolean, description: 'With TLS: skips certificate verification'}
        server_name: {type: string, description: 'With TLS: the name that the certificate must have; the host if not given'}
        tls: {type: boolean, description: Of tcp and grpc}
        no_redirects: {type: boolean, description: 'Of http: a redirect is critical'}
        successes_before_passing: {type: integer, minimum: 0, maximum: 1000000, description: 'Consecutive successes before the status improves; 0: one'}
        failures_before_warning: {type: integer, minimum: 0, maximum: 1000000, description: 'Consecutive failures before the status is warning; 0: failures cause no warning'}
        failures_before_critical: {type: integer, minimum: 0, maximum: 1000000, description: 'Consecutive failures before the status is critical; 0: one'}
        output_bytes: {type: integer, minimum: 0, maximum: 4096, description: 'So much of what the check says is kept; 0: 4096'}
    JoinAnswer:
      type: object
      required: [success, message, data]
      properties:
        success: {const: true}
        message: {type: string}
        data:
          type: object
          required: [node_id, cluster_id, node_count, index, members]
          properties:
            log: {$ref: '#/components/schemas/Count', description: How often the consensus plugin was changed. Absent if never.}
            needs_snapshot: {type: boolean, description: The node must fetch a snapshot before its consensus plugin starts. Absent if false.}
            node_id: {$ref: '#/components/schemas/NodeId'}
            cluster_id: {$ref: '#/components/schemas/Hex64'}
            node_count: {$ref: '#/components/schemas/Count'}
            index: {$ref: '#/components/schemas/LogIndex'}
            members:
              type: array
              items:
                type: object
                required: [id, member, ip, transport_address, transport_key]
                properties:
                  id: {$ref: '#/components/schemas/NodeId'}
                  member: {$ref: '#/components/schemas/Hex64'}
                  ip: {type: string}
                  transport_address: {type: string}
                  transport_key: {type: string}

    Partition:
      type: object
      required: [id, primary_node, replica_nodes, epoch, state]
      properties:
        id: {$ref: '#/components/schemas/PartitionId'}
        primary_node: {$ref: '#/components/schemas/NodeId', description: 'Empty: nobody owns the partition.'}
        replica_nodes: {$ref: '#/components/schemas/NodeIds'}
        epoch: {$ref: '#/components/schemas/Epoch', description: The fencing token. It rises with every change of the owners of this partition.}
        state:
          description: '`under_replicated`: fewer live owners than wanted. `offline`: no live owner.'
          enum: [active, moving, under_replicated, offline, unassigned]
        pinned_to: {$ref: '#/components/schemas/NodeId', description: The node that an operator has chosen as the primary}
        whole: &whole {$ref: '#/components/schemas/NodeIds', description: 'Only with `handoff = safe`: the owners that have all data'}
        filling: &filling
          type: array
          description: 'Only with `handoff = safe`: the owners that copy, each with the number of its order'
          items:
            type: object
            required: [node, handoff]
            properties: {node: {$ref: '#/components/schemas/NodeId'}, handoff: {$ref: '#/components/schemas/LogIndex'}}
        waits_for: &waitsFor
          $ref: '#/components/schemas/NodeIds'
          description: 'Only while no in-sync owner serves. The partition waits for the application stores of these nodes. Empty: for the operator, or a merge.'
        merge_from: &mergeFrom {$ref: '#/components/schemas/NodeIds', description: 'Only while no owner is in sync: the owner that is catching up copies from all of these.'}
        out_of_sync: &outOfSync {$ref: '#/components/schemas/NodeIds', description: Owners that live and do not take the writes of the primary}
        in_sync: &inSync {$ref: '#/components/schemas/NodeIds', description: 'With data hooks, unless the partition is at rest: the owners that have every confirmed write'}
        unlisted: &unlisted {$ref: '#/components/schemas/NodeIds', description: 'With `in_sync`: the nodes that get no writes until they have copied the partition'}
        left_behind: &leftBehind {$ref: '#/components/schemas/NodeIds', description: 'With copy hooks: the partition has continued without the data on these nodes, which an adoption merges.'}
    PartitionDetails:
      allOf:
        - $ref: '#/components/schemas/Partition'
        - type: object
          required: [handoff]
          properties:
            handoff: {oneOf: [{type: 'null'}, {$ref: '#/components/schemas/HandoffUnderWay'}]}
            planned: {$ref: '#/components/schemas/NodeIds', description: The owners after the move that is planned}
    ChangedPartition:
      allOf:
        - $ref: '#/components/schemas/Partition'
        - type: object
          required: [index]
          properties: {index: {$ref: '#/components/schemas/LogIndex', description: Of the change}}
    HandoffUnderWay:
      type: object
      required: [id, started_at, target, waiting]
      properties:
        id: {$ref: '#/components/schemas/LogIndex', description: 'The order to copy; a report names it as `handoff`'}
        started_at: {$ref: '#/components/schemas/Time'}
        target: {$ref: '#/components/schemas/NodeIds', description: The new owners}
        waiting: {$ref: '#/components/schemas/NodeIds', description: New owners that have not reported their copy}
    OwnedPartitions:
      type: object
      required: [node, map_epoch, partitions]
      properties:
        node: {$ref: '#/components/schemas/NodeId'}
        map_epoch: {$ref: '#/components/schemas/Epoch'}
        partitions:
          type: array
          items:
            type: object
            required: [id, epoch, primary_node]
            properties:
              id: {$ref: '#/components/schemas/PartitionId'}
              epoch: {$ref: '#/components/schemas/Epoch'}
              primary_node: {$ref: '#/components/schemas/NodeId', description: 'Empty: no node can serve the partition.'}
              whole: *whole
              filling: *filling
              waits_for: *waitsFor
              merge_from: *mergeFrom
              out_of_sync: *outOfSync
              in_sync: *inSync
              unlisted: *unlisted
              left_behind: *leftBehind
    Stores:
      type: array
      items:
        type: object
        required: [node, state, start]
        properties:
          node: {$ref: '#/components/schemas/NodeId'}
          state:
            enum:
              - running
              - awaited  # it may have data, and has not started since the cluster forgot which
              - silent  # its node gets no heartbeats
              - failing  # it cannot write
              - foreign  # its data is of another cluster
              - removed  # its node was removed with last copies
          start: {$ref: '#/components/schemas/LogIndex', description: 'Of its last start; 0: none'}
          hooks: {type: boolean, description: Present if the application store is a server with copy hooks}
          run: {$ref: '#/components/schemas/Hex64'}
          problem: {type: string}
    StoreRun: {type: string, pattern: '^[0-9a-fA-F]{1,16}$', description: A random number for each process of an application store; not 0}
    StoreStart:
      type: object
      description: docs/develop/sharded-store.md explains it.
      properties:
        run: {$ref: '#/components/schemas/StoreRun', description: Required with any other field}
        cluster: {$ref: '#/components/schemas/Hex64', description: The start applies only in this cluster.}
        after: {$ref: '#/components/schemas/LogIndex', description: It applies only if this is the last start of the application store.}
        partition_count: {$ref: '#/components/schemas/Count', description: Of the cluster that the marks were written in}
        nodes: {$ref: '#/components/schemas/NodeIds'}
        marks:
          type: array
          items:
            type: object
            required: [partition, cluster, holding]
            properties:
              partition: {$ref: '#/components/schemas/Count'}
              cluster: {$ref: '#/components/schemas/Hex64'}
              epoch: {$ref: '#/components/schemas/Epoch'}
              holding: {enum: [complete, partial, dropped]}
              whole: {type: array, items: {$ref: '#/components/schemas/Count'}, description: Places in `nodes`}
              filling: {type: array, items: {$ref: '#/components/schemas/Count'}, description: Places in `nodes`}
    ClusterMap:
      type: object
      required: [cluster, hash_config]
      properties:
        cluster:
          type: object
          required: [id, name, nodes, partition_map, config]
          properties: &clusterFields
            id: {$ref: '#/components/schemas/Hex64'}
            name: {type: string}
            nodes: {type: array, items: {$ref: '#/components/schemas/Node'}}
            partition_map:
              type: object
              required: [partitions]
              properties: {partitions: {type: object, additionalProperties: {$ref: '#/components/schemas/Partition'}}}
            config:
              type: object
              required: [cluster_name, partition_count, replication_factor]
              properties:
                cluster_name: {type: string}
                partition_count: {$ref: '#/components/schemas/Count'}
                replication_factor: {$ref: '#/components/schemas/Count'}
        hash_config: {$ref: '#/components/schemas/HashConfig'}
        stores: {$ref: '#/components/schemas/Stores', description: 'Only with `handoff = safe`'}
    MapCursor:
      type: object
      required: [cursor, full]
      properties:
        cursor: {type: string, description: The value of `since` for the next request}
        full: {type: boolean, description: 'The response has the whole map, and replaces what the client has.'}
    MapChanges:
      description: Unless `full` is set, only changed partitions are listed, and `nodes` and `stores` are either complete or absent.
      allOf:
        - $ref: '#/components/schemas/MapCursor'
        - required: [cluster, hash_config]
          properties:
            cluster: {type: object, required: [id, name, partition_map, config], properties: *clusterFields}
            hash_config: {$ref: '#/components/schemas/HashConfig'}
            stores: {$ref: '#/components/schemas/Stores'}
    KeyOwners:
      type: object
      required: [keys, map_epoch]
      properties:
        keys:
          type: array
          items:
            type: object
            required: [key, hash, partition, epoch, primary, replicas]
            properties:
              key: {type: string}
              hash: {type: integer, format: int64}
              partition: {$ref: '#/components/schemas/PartitionId'}
              epoch: {$ref: '#/components/schemas/Epoch', description: The fencing token of the partition}
              primary: {oneOf: [{$ref: '#/components/schemas/Node'}, {type: 'null'}]}
              replicas: {type: array, items: {$ref: '#/components/schemas/Node'}}
              owners:
                description: Only with `consistency`. The servers that must get each write, in this order, primary first; empty while the partition is offline.
                type: array
                items:
                  type: object
                  required: [node, address, in_sync]
                  properties:
                    node: {$ref: '#/components/schemas/NodeId'}
                    address: {type: string, description: The address of the followed service}
                    in_sync: {type: boolean}
        map_epoch: {$ref: '#/components/schemas/Epoch'}

    KeyPage:
      type: object
      required: [keys, has_more]
      properties:
        keys:
          type: array
          items:
            type: object
            required: [key, version, size]
            properties:
              key: {type: string}
              version: {$ref: '#/components/schemas/Version'}
              size: {$ref: '#/components/schemas/Count', description: Bytes of the value}
              ttl: {type: string, description: Only for a key that expires}
              value: {type: string, description: 'The bytes, if they are UTF-8'}
              value_base64: {type: string, contentEncoding: base64, description: Other bytes}
        has_more: {type: boolean}
        next_after: {type: string, description: 'Only if there are more: `after` of the next page'}
    Transaction:
      type: object
      properties:
        if:
          type: array
          maxItems: 128
          items:
            type: object
            description: '`key` with `version` or `exists`; `lock` and `lock_index`; or `group`, `partition` and `epoch`'
            properties:
              key: {type: string}
              version: {$ref: '#/components/schemas/Version', description: '0: there is no value'}
              exists: {type: boolean}
              lock: {type: string}
              lock_index: {$ref: '#/components/schemas/LogIndex'}
              group: {type: string}
              partition: {type: string}
              epoch: {$ref: '#/components/schemas/Epoch'}
        then:
          type: array
          maxItems: 128
          items:
            type: object
            description: One of `put`, `delete`, `delete_prefix` and `get`. A `put` has `value` or `value_base64`, and may have `ttl`.
            properties:
              put: {type: string}
              delete: {type: string}
              delete_prefix: {type: string}
              get: {type: string}
              value: {type: string, description: 'The bytes, if they are UTF-8'}
              value_base64: {type: string, contentEncoding: base64, description: Other bytes}
              ttl: {type: string}
    TransactionResults:
      type: object
      required: [index, results]
      properties:
        index: {$ref: '#/components/schemas/LogIndex'}
        results:
          type: array
          description: One for each operation
          items:
            type: object
            properties:
              key: {type: string}
              prefix: {type: string, description: Of `delete_prefix`}
              version: {$ref: '#/components/schemas/Version', description: 'Of `put` and `get`. 0: there is no value.'}
              deleted: {$ref: '#/components/schemas/Count'}
              value: {type: [string, 'null'], description: 'Of `get`: the bytes if they are UTF-8, null without a value'}
              value_base64: {type: string, contentEncoding: base64, description: Other bytes}
    WatchPage:
      type: object
      required: [changes, cursor]
      properties:
        changes:
          type: array
          items:
            type: object
            required: [change]
            properties:
              change:
                description: '`reset`: forget all values. `present`: a value that is there. `synced`: these were all.'
                enum: [reset, present, synced, set, deleted]
              key: {type: string}
              version: {$ref: '#/components/schemas/Version'}
              value: {type: string, description: 'The bytes, if they are UTF-8'}
              value_base64: {type: string, contentEncoding: base64, description: Other bytes}
              expired: {const: true, description: Deleted because its ttl was over}
              cursor: {type: string, description: 'With `X-ClusterKit-Cursors`, on `synced` and on the last change of each later transaction'}
        cursor: {type: string, description: For the next request}
    WrittenValue:
      type: object
      required: [key, version, index]
      properties:
        key: {type: string}
        version: {$ref: '#/components/schemas/Version'}
        index: {$ref: '#/components/schemas/LogIndex'}
        lock_index: {$ref: '#/components/schemas/LogIndex', description: 'Only with `acquire`: the fencing number of the lock'}

    SessionId: {type: string, description: A UUID}
    NewSession:
      type: object
      properties:
        name: {type: string, maxLength: 255, description: For people}
        node: {$ref: '#/components/schemas/NodeId', description: 'The session ends when this node is removed. Empty: none'}
        checks:
          type: array
          items: {type: string}
          description: 'Ids of checks of `node`: the session ends when one of them fails. `node` fails when the node is down or has left.'
        ttl:
          $ref: '#/components/schemas/Duration'
          description: 'It expires when nobody renews it for this long: 1s to 48h, default 15s. 0s: it does not expire.'
        lock_delay:
          $ref: '#/components/schemas/Duration'
          description: After its end nobody gets its locks for this long; 0s to 48h, default 15s
        behavior: {enum: [release, delete], description: What becomes of its keys at its end}
    SessionFacts:
      allOf:
        - $ref: '#/components/schemas/NewSession'
        - type: object
          required: [id, name, node, checks, ttl, lock_delay, behavior, created_index]
          properties:
            id: {$ref: '#/components/schemas/SessionId'}
            created_index: {$ref: '#/components/schemas/LogIndex'}
    Session:
      allOf:
        - $ref: '#/components/schemas/SessionFacts'
        - type: object
          required: [locks]
          properties:
            locks:
              type: array
              items:
                type: object
                required: [key, index]
                properties: {key: {type: string}, index: {$ref: '#/components/schemas/LogIndex', description: The fencing number}}
    SessionPage:
      type: object
      required: [sessions, has_more]
      properties:
        sessions: {type: array, items: {$ref: '#/components/schemas/SessionFacts'}}
        has_more: {type: boolean}
        next_after: {type: string, description: 'Only if there are more: `after` of the next page'}

    WorkerName: {type: string, pattern: '^[A-Za-z0-9._:@-]{1,128}$'}
    GrantState:
      enum: [free, held, releasing, reserved]
      description: '`releasing`: still held, and its worker is told to release it. `reserved`: it waits for the return of its worker.'
    GroupSettings:
      type: object
      properties:
        grace: {$ref: '#/components/schemas/Duration', description: 'An id that returns within it gets its partitions back.'}
        delay: {$ref: '#/components/schemas/Duration', description: 'Joins within it make one plan.'}
        max_ttl: {$ref: '#/components/schemas/Duration', description: 'The longest `ttl` of a worker'}
        release_timeout: {$ref: '#/components/schemas/Duration', description: 'A worker that does not release in this time is evicted.'}
        tolerance: {type: integer, minimum: 1, maximum: 1000, description: Percent that the busiest worker may be above the best possible}
        allow_empty: {type: boolean, description: Having no workers is not reported as a problem.}
    GroupChangeRequest:
      allOf:
        - $ref: '#/components/schemas/GroupSettings'
        - properties:
            partitions: {type: integer, minimum: 1, maximum: 16384, description: 'A group has either partitions or tasks.'}
            tasks: {$ref: '#/components/schemas/Tasks', description: In place of all that the group has}
            paused: {type: boolean, description: A paused group releases all partitions.}
            add_tasks: {$ref: '#/components/schemas/Tasks'}
            remove_tasks: {$ref: '#/components/schemas/Tasks'}
    Tasks: {type: array, maxItems: 16384, items: {type: string, minLength: 1, maxLength: 128}}
    Group:
      allOf:
        - $ref: '#/components/schemas/GroupSettings'
        - required: [name, kind, state, version, partition_count, worker_count, without_worker, reserved, releasing, by_load,
                     grace, delay, max_ttl, release_timeout, tolerance]
          properties:
            name: {type: string}
            kind: {enum: [partitions, tasks]}
            state: {enum: [active, waiting, paused, deleting], description: '`waiting`: nothing is granted after a restore.'}
            version: {$ref: '#/components/schemas/LogIndex', description: 'Of the last change of the group, its workers or its partitions'}
            partition_count: {$ref: '#/components/schemas/Count'}
            splitting_from: {$ref: '#/components/schemas/Count', description: 'The former count, until every worker has confirmed the new one'}
            worker_count: {$ref: '#/components/schemas/Count', description: 'Also those that are `absent`'}
            without_worker: {$ref: '#/components/schemas/Count', description: 'Partitions that are `free` or `reserved`'}
            reserved: {$ref: '#/components/schemas/Count'}
            releasing: {$ref: '#/components/schemas/Count'}
            failing: {$ref: '#/components/schemas/Count', description: Absent if no partition is failing}
            held_back: {$ref: '#/components/schemas/Count', description: Absent if no worker is held back}
            by_load: {type: boolean, description: 'Shares follow loads, and not numbers of partitions.'}
    ChangedGroup:
      allOf:
        - $ref: '#/components/schemas/Group'
        - required: [created, index]
          properties: {created: {type: boolean}, index: {$ref: '#/components/schemas/LogIndex'}, warnings: *warnings}
    DeletedGroup:
      type: object
      required: [name, state, index]
      properties: {name: {type: string}, state: {enum: [deleted, deleting]}, index: {$ref: '#/components/schemas/LogIndex'}}
    GroupPage:
      type: object
      required: [groups, has_more]
      properties:
        groups: {type: array, items: {$ref: '#/components/schemas/Group'}}
        has_more: {type: boolean}
        next_after: {type: string, description: 'Only if there are more: `after` of the next page'}
    GroupMapChanges:
      description: Unless `full` is set, `workers` and `partitions` list only new and changed entries.
      allOf:
        - $ref: '#/components/schemas/GroupMap'
        - $ref: '#/components/schemas/MapCursor'
        - properties:
            cluster_id: {type: string, description: The id of the cluster. Versions are comparable only within one id.}
            removed_workers: {type: array, items: {type: string}}
            removed_partitions: {type: array, items: {type: string}}
    GroupMap:
      allOf:
        - $ref: '#/components/schemas/Group'
        - required: [workers, partitions]
          properties:
            workers: {type: array, items: {$ref: '#/components/schemas/Worker'}}
            partitions: {type: array, items: {$ref: '#/components/schemas/GroupPartition'}}
            drained_ids: {type: array, items: {type: string}, description: 'Drained workers that are gone; only in a full map'}
    WorkerAddress:
      type: object
      required: [id, address, zone]
      properties:
        id: {$ref: '#/components/schemas/WorkerName'}
        address: {type: string, description: '`HOST:PORT`, or empty'}
        zone: {type: string}
    Worker:
      allOf:
        - $ref: '#/components/schemas/WorkerAddress'
        - required: [run, status, drained, weight, ttl, grants]
          properties:
            run: {$ref: '#/components/schemas/WorkerName'}
            status: {enum: [active, leaving, evicted, absent], description: '`absent`: gone, and within its `grace`'}
            unconfirmed: {type: boolean, description: 'The worker has not named the count since a split.'}
            held_back: {enum: [crash_loop, failures, lost_responses]}
            max_partitions: {type: integer, minimum: 1}
            drained: {type: boolean}
            weight: {type: integer, minimum: 1}
            ttl: {$ref: '#/components/schemas/Duration'}
            grants: {$ref: '#/components/schemas/Count'}
    Grant:
      type: object
      required: [partition, state, worker, epoch]
      properties:
        partition: {type: string, description: '`partition-7`, or the name of a task'}
        state: {$ref: '#/components/schemas/GrantState'}
        worker: {type: string, description: 'Empty while it is `free`'}
        epoch: {$ref: '#/components/schemas/LogIndex', description: 'Of the last grant; 0 before the first'}
    GroupPartition:
      allOf:
        - $ref: '#/components/schemas/Grant'
        - properties:
            next_worker: {$ref: '#/components/schemas/WorkerName', description: 'Gets it when it is released'}
            pinned_to: {$ref: '#/components/schemas/WorkerName'}
            removed: {const: true, description: It goes when it is released.}
            failing: {type: boolean, description: False if it is held again after a single failure}
            failure:
              type: object
              required: [count, worker, reason, retry_after]
              properties:
                count: {$ref: '#/components/schemas/Count'}
                worker: {type: string}
                reason: {type: string}
                retry_after: {$ref: '#/components/schemas/Duration'}
    GroupLoads:
      type: object
      required: [name, partitions, workers]
      properties:
        name: {type: string}
        partitions: {type: object, additionalProperties: {type: number}}
        workers: {type: object, additionalProperties: {type: number}, description: The sum of the partitions that each holds}
    KeyWorkers:
      type: object
      required: [group, version, keys]
      properties:
        group: {type: string}
        version: {$ref: '#/components/schemas/LogIndex'}
        keys:
          type: array
          items:
            type: object
            required: [key, partition, state, epoch, worker]
            properties:
              key: {type: string}
              hash: {type: integer, format: int64, minimum: 0, description: Not in a group of tasks}
              partition: {type: string}
              state: {$ref: '#/components/schemas/GrantState'}
              epoch: {$ref: '#/components/schemas/LogIndex'}
              worker: {oneOf: [{$ref: '#/components/schemas/WorkerAddress'}, {type: 'null'}]}
    WorkerGrant:
      type: object
      required: [partition, epoch]
      properties:
        partition: {type: string}
        epoch: {$ref: '#/components/schemas/LogIndex'}
        release: {const: true, description: 'End its work, then name it in `released`.'}
    WorkerReport:
      type: object
      required: [run]
      properties:
        run: {$ref: '#/components/schemas/WorkerName', description: 'Names this process: a new one at every start, and after a leave'}
        version: {$ref: '#/components/schemas/LogIndex', description: 'Of the last response'}
        released: {type: array, items: {$ref: '#/components/schemas/WorkerGrant'}, description: Grants whose work has ended}
        failed:
          type: array
          description: The cluster records each failure, and orders the release.
          items:
            type: object
            required: [partition, epoch]
            properties:
              partition: {type: string}
              epoch: {$ref: '#/components/schemas/LogIndex'}
              reason: {type: string, description: Cut to 200 bytes}
        max_partitions: {type: integer, minimum: 0, maximum: 16384, description: 'Fixed for the run; 0 is no limit.'}
        create: {type: boolean, default: true, description: 'With false, `partitions` creates no group.'}
        partitions: {type: integer, minimum: 1, maximum: 16384, description: 'The count that the worker uses. Creates a missing group, and confirms a split.'}
        ttl: {$ref: '#/components/schemas/Duration', description: '1s to `max_ttl`, default 10s; the same for the whole run'}
        weight: {type: integer, minimum: 1, default: 1}
        address: {type: string, description: '`HOST:PORT`, for routers'}
        zone: {type: string}
        load: {type: object, additionalProperties: {type: number, minimum: 0, maximum: 1.0e+18}, description: By partition}
        leaving: {type: boolean, default: false, description: 'The worker gets nothing new, and releases all it has.'}
    WorkerGrants:
      type: object
      required: [version, lease_ms, grants]
      properties:
        version: {$ref: '#/components/schemas/LogIndex', description: 'Ignore a response with a lower one than you have seen.'}
        partition_count: {$ref: '#/components/schemas/Count', description: Absent in a group of tasks}
        feature_level: {type: integer}
        lease_ms: {type: integer, description: Counted from when the request was sent}
        grants: {type: array, items: {$ref: '#/components/schemas/WorkerGrant'}}
    EndedWorker:
      type: object
      required: [id, status, index]
      properties: {id: {type: string}, status: {enum: [left, evicted]}, index: {$ref: '#/components/schemas/LogIndex'}}

    Rebalance:
      type: object
      required: [state, rebalance, last]
      properties:
        state: {enum: [idle, running, paused]}
        mass_failure:
          description: Present while the copies of these nodes are not replaced. A manual rebalance ends the wait.
          type: object
          required: [nodes, until]
          properties: {nodes: {$ref: '#/components/schemas/NodeIds'}, until: {$ref: '#/components/schemas/Time'}}
        copy_waits:
          description: What the copies of data hooks wait for, with at most one entry per node and the most urgent first. Absent if empty.
          type: array
          items:
            type: object
            required: [node, kind, message, problem]
            properties:
              node: {$ref: '#/components/schemas/NodeId'}
              kind: {enum: [owners_missing, hook_down, owner_down, restarting, failing, no_hook, keeps_copies, copying]}
              message: {type: string, description: The cause and the remedy}
              problem: {type: boolean, description: 'False for a copy that is running, and for a wait that puts no data at risk'}
        awaited_sink:
          description: Present while further moves wait for a hook sink
          type: object
          required: [node, sink, backlog]
          properties:
            node: {$ref: '#/components/schemas/NodeId'}
            sink: {type: string, description: Empty if the node has not reported its sinks yet}
            backlog: {$ref: '#/components/schemas/Count', description: Partition events that the sink is behind}
            unfiltered: {const: true, description: 'Only if the sink has no `events`, so that a filter may end the wait'}
        rebalance:
          oneOf:
            - type: 'null'
            - allOf:
                - $ref: '#/components/schemas/RebalanceFacts'
                - type: object
                  required: [pending, handoffs]
                  properties:
                    pending: {$ref: '#/components/schemas/Count', description: Moves that have not begun}
                    handoffs:
                      type: array
                      items:
                        type: object
                        required: [partition, id, target, waiting]
                        properties:
                          partition: {$ref: '#/components/schemas/PartitionId'}
                          id: {$ref: '#/components/schemas/LogIndex'}
                          target: {$ref: '#/components/schemas/NodeIds'}
                          waiting: {$ref: '#/components/schemas/NodeIds'}
        last:
          oneOf:
            - type: 'null'
            - allOf:
                - $ref: '#/components/schemas/RebalanceFacts'
                - type: object
                  required: [outcome, finished_at]
                  properties:
                    outcome: {$ref: '#/components/schemas/RebalanceOutcome'}
                    finished_at: {$ref: '#/components/schemas/Time'}
    RebalanceOutcome: {enum: [completed, cancelled]}
    RebalanceTrigger: {enum: [node_join, node_leave, manual, uneven, pin]}
    RebalanceFacts:
      type: object
      required:
        - plan
        - trigger
        - trigger_node_id
        - handoff
        - started_at
        - partitions_to_move
        - partitions_moved
        - partitions_dropped
        - nodes_affected
      properties:
        plan: {$ref: '#/components/schemas/Plan'}
        trigger: {$ref: '#/components/schemas/RebalanceTrigger'}
        trigger_node_id: {$ref: '#/components/schemas/NodeId', description: 'Empty with `manual` and `uneven`'}
        handoff: {$ref: '#/components/schemas/Handoff'}
        started_at: {$ref: '#/components/schemas/Time'}
        partitions_to_move: {$ref: '#/components/schemas/Count'}
        partitions_moved: {$ref: '#/components/schemas/Count'}
        partitions_dropped: {$ref: '#/components/schemas/Count', description: Moves that were abandoned}
        partitions_deferred: {$ref: '#/components/schemas/Count', description: 'Only if the plan was too large for one log entry, or the leader has replaced it: moves that are left to the next rebalance'}
        nodes_affected: {$ref: '#/components/schemas/NodeIds'}
    RebalancePreview:
      type: object
      required: [dry_run, map_epoch, partitions_to_move, copies_moved, primaries_changed, moves]
      properties:
        dry_run: {const: true}
        map_epoch: {$ref: '#/components/schemas/Epoch'}
        partitions_to_move: {$ref: '#/components/schemas/Count'}
        copies_moved: {$ref: '#/components/schemas/Count'}
        primaries_changed: {$ref: '#/components/schemas/Count'}
        moves:
          type: array
          items:
            type: object
            required: [partition, from, to, copy_from]
            properties:
              partition: {$ref: '#/components/schemas/PartitionId'}
              from: {$ref: '#/components/schemas/NodeIds'}
              to: {$ref: '#/components/schemas/NodeIds'}
              copy_from: {$ref: '#/components/schemas/NodeIds'}
    RebalanceSettingsChange:
      type: object
      minProperties: 1
      properties:
        delay: {$ref: '#/components/schemas/Duration', description: Joins and leaves within it are one rebalance; 0s to 1h}
        grace: {$ref: '#/components/schemas/Duration', description: How long a node may be down before its copies are reassigned; 0s to 24h}
        max_moves: {type: integer, minimum: 1, maximum: 10000, description: Moves per node that run at one time}
        handoff: {$ref: '#/components/schemas/Handoff'}
        handoff_timeout: {$ref: '#/components/schemas/Duration', description: Longest wait for the report of a new owner; 1s to 168h}
        no_whole_owner:
          description: 'With `safe`, when no in-sync owner of a partition is up: wait for one, or promote another owner and lose writes'
          enum: [wait, promote]
        follow:
          description: A service whose health decides which nodes own partitions; empty for none
          type: string
          maxLength: 1024
        even_after: {$ref: '#/components/schemas/Duration', description: 'How long a node is up and in sync before it gets primaries back; 0s (never) to 24h'}
        strict_zones: {type: boolean, description: 'Each partition has copies in at least two zones, even at the cost of balance'}
        mass_failure_grace: {$ref: '#/components/schemas/Duration', description: 'How long copying waits after a mass failure; 0s (off) to 168h'}
        remove_after: {$ref: '#/components/schemas/Duration', description: 'How long a node without copies or a vote may be gone before it is removed; 0s (never) to 8760h'}
    RebalanceSettings:
      allOf:
        - $ref: '#/components/schemas/RebalanceSettingsChange'
        - type: object
          required: [delay, grace, max_moves, handoff, handoff_timeout, no_whole_owner, follow, even_after, strict_zones, mass_failure_grace, remove_after, version]
          properties: {version: {$ref: '#/components/schemas/Version'}}
    ClusterSettingsChange:
      type: object
      minProperties: 1
      properties:
        replication_factor: {type: integer, minimum: 1, maximum: 16}
        max_voters: {type: integer, minimum: 1, maximum: 15, description: 'An odd number. Where nodes do not vote it is absent, and cannot be set.'}
        value_quota: {type: string, description: 'A size with a unit: `64MiB`'}
        service_quota: {type: string, description: 'A size with a unit.'}
        idempotency_retain: {type: integer, minimum: 100, maximum: 1000000}
        events.retain: {type: integer, minimum: 100, maximum: 1000000}
    ClusterSettings:
      allOf:
        - $ref: '#/components/schemas/ClusterSettingsChange'
        - type: object
          required: [replication_factor, value_quota, idempotency_retain, events.retain, service_quota, version]
          properties: {version: {$ref: '#/components/schemas/Version'}}
    AccessRule:
      type: string
      description: '`AREA=read` or `AREA=write`, which includes `read`. Values, groups and services may have a prefix: `values:app/=write`.'
      pattern: '^(nodes|values(:.+)?|services(:.+)?|events|snapshots|admin|groups(:.+)?)=(read|write)$'
    AccessRules: {type: array, items: {$ref: '#/components/schemas/AccessRule'}}
    AccessMode:
      enum: [protected, open, closed]
      description: >-
        Without a token, a client of a protected cluster has full access from a member's machine, and only discovery from any other.
        It has full access to an open cluster, and none to a closed one.
    Access:
      type: object
      required: [state, closed, tokens, administered, administered_until]
      properties:
        state: {$ref: '#/components/schemas/AccessMode'}
        closed: {type: boolean, description: Whether each request needs a token}
        tokens: {$ref: '#/components/schemas/Count'}
        administered: {type: boolean, description: 'Whether a token has the permission `admin=write`'}
        administered_until:
          description: When the last such token expires. Null if one never expires.
          oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]
        warning: {type: string, description: What an operator should do}
    OwnAccess:
      type: object
      required: [by, rules, expires_at]
      properties:
        by: {type: string, description: '`token deploy`, `certificate alice`, `operator of node-1`; empty: nobody who is known'}
        protected: {type: boolean, description: 'Present, and true, if the cluster is protected and limits this client to discovery'}
        rules: {$ref: '#/components/schemas/AccessRules'}
        expires_at: {oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]}
    TokenRequest:
      type: object
      required: [rules]
      properties:
        rules: {$ref: '#/components/schemas/AccessRules'}
        expires_in: {type: string, description: 'A number with a unit: `90d`, `12h`. Not given: the token never expires.'}
        overlap:
          type: string
          description: >-
            With `replace`, the former secrets keep working for this time, with the new permissions, but not beyond their own expiry.
            At most four can be valid at once.
    Token:
      type: object
      required: [name, rules, created_at, created_by, expires_at, expired]
      properties:
        name: {type: string}
        rules: {$ref: '#/components/schemas/AccessRules'}
        created_at: {$ref: '#/components/schemas/Time'}
        created_by: {type: string, description: 'As `by` of `/v1/access/self`'}
        expires_at: {description: Null if it never expires, oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]}
        expired: {type: boolean, description: By the clock of this node}
        overlap_ends_at: {$ref: '#/components/schemas/Time', description: Present while the previous secret still works}
    NewToken:
      allOf:
        - $ref: '#/components/schemas/Token'
        - properties: {token: {type: string, description: 'Send it as `Authorization: Bearer`. Not there for a client certificate.'}}
    Duration: {type: string, description: 'A number with a unit: `200ms`, `1m30s`, `1.5h`'}

    Leader:
      type: object
      required: [leader_id, leader_name, leader_ip, term, elected_at]
      properties:
        leader_id: {$ref: '#/components/schemas/NodeId'}
        leader_name: {type: string}
        leader_ip: {type: string}
        term: {$ref: '#/components/schemas/Term'}
        elected_at: {$ref: '#/components/schemas/Time'}
    ConsensusStats:
      type: object
      required: [state, term, last_log_index, last_log_term, commit_index, applied_index, num_peers, leader, num_learners]
      properties:
        state: {$ref: '#/components/schemas/RaftState'}
        term: {$ref: '#/components/schemas/Term'}
        last_log_index: {$ref: '#/components/schemas/LogIndex'}
        last_log_term: {$ref: '#/components/schemas/Term'}
        commit_index: {$ref: '#/components/schemas/LogIndex'}
        applied_index: {$ref: '#/components/schemas/LogIndex'}
        num_peers: {$ref: '#/components/schemas/Count', description: 'Other voters, or other members where nodes do not vote'}
        leader: {$ref: '#/components/schemas/NodeId', description: 'Empty: none is known.'}
        num_learners: {$ref: '#/components/schemas/Count'}
    Status:
      type: object
      required:
        - node
        - peer
        - role
        - term
        - leader
        - commit_index
        - applied_index
        - last_index
        - durable_index
        - config_index
        - first_index
        - snapshot_index
        - voters
        - learners
        - state_hash
        - state_hash_index
        - cluster
        - last_sync
        - uptime_ms
        - time
        - plugins
      properties:
        node:
          type: object
          required: [id, name, member, ip]
          properties:
            id: {$ref: '#/components/schemas/NodeId'}
            name: {type: string}
            member: {$ref: '#/components/schemas/Hex64'}
            ip: {type: string}
            voter: {type: boolean, description: 'Present, and false, if this node has `node.voter = false`'}
        peer:
          type: object
          description: For other nodes
          required: [transport_address, transport_key, boot, previous_boot]
          properties:
            transport_address: {type: string}
            transport_key: {type: string}
            boot: {$ref: '#/components/schemas/Hex64'}
            previous_boot: {$ref: '#/components/schemas/Hex64'}
        problem: {type: string, description: Why this node takes no part in its cluster}
        warnings: *warnings
        access: {$ref: '#/components/schemas/AccessMode'}
        exposure: {type: string, description: 'What other machines can do without credentials, and the remedy'}
        unchecked_hosts:
          type: object
          description: Present while this node accepts every host name from clients without TLS or a token
          required: [seen]
          properties:
            seen: {type: array, items: {type: string}, description: 'Up to 16 names that clients have used, and that need `http.allowed_hosts`'}
        expiring_tokens:
          type: array
          description: Up to 20 secrets that clients show to this node, and that expire soon. Absent when there is none.
          items:
            type: object
            required: [name, former_secret, seconds_left]
            properties:
              name: {type: string}
              former_secret: {type: boolean, description: Whether it was replaced with an overlap}
              seconds_left: {type: integer, minimum: 0}
        expiries:
          type: array
          description: What expires. Absent when nothing does.
          items:
            type: object
            required: [what, seconds_left, soon]
            properties:
              what:
                enum: [certificate, authority, admin_token]
                description: "This node's certificate, the first of its CAs to expire, or with authentication enabled the last token with `admin=write`"
              port: {enum: [http, transport]}
              name: {type: string, description: The name in the certificate}
              seconds_left: {type: integer, minimum: 0}
              soon: {type: boolean, description: It is time to renew it}
              renewal_refused: {type: boolean, description: 'The files have changed, but the node cannot use them'}
        stale_seeds: {type: boolean, description: Present if none of the node's seeds leads to a live member}
        address_warnings:
          type: array
          items: {type: string}
          description: Present if this node publishes services on loopback, or if its DNS cannot resolve members' host names
        forming:
          type: object
          description: Only while this node waits for its first cluster
          required: [founder, waits_for]
          properties:
            founder: {type: string, description: The seed that is to bootstrap the cluster. Empty if all seeds are non-voters}
            waits_for: {type: string}
        role: {enum: [leader, follower, candidate, learner, removed, not_started]}
        term: {$ref: '#/components/schemas/Term'}
        leader:
          oneOf:
            - type: 'null'
            - type: object
              required: [id, member]
              properties: {id: {$ref: '#/components/schemas/NodeId'}, member: {$ref: '#/components/schemas/Hex64'}}
        commit_index: {$ref: '#/components/schemas/LogIndex'}
        applied_index: {$ref: '#/components/schemas/LogIndex'}
        last_index: {$ref: '#/components/schemas/LogIndex'}
        durable_index: {$ref: '#/components/schemas/LogIndex'}
        config_index: {$ref: '#/components/schemas/LogIndex'}
        first_index: {$ref: '#/components/schemas/LogIndex'}
        snapshot_index: {$ref: '#/components/schemas/LogIndex'}
        voters: {$ref: '#/components/schemas/NodeIds'}
        learners: {$ref: '#/components/schemas/NodeIds'}
        members: {$ref: '#/components/schemas/NodeIds', description: 'Only where nodes do not vote; `voters` and `learners` are empty then'}
        engine: {$ref: '#/components/schemas/Engine'}
        serving: {$ref: '#/components/schemas/Serving'}
        state_hash: {$ref: '#/components/schemas/Hex64', description: The same on every node that has applied the log up to the same index}
        state_hash_index: {$ref: '#/components/schemas/LogIndex'}
        cluster:
          type: object
          required: [id, name, generation, map_epoch, nodes, health, feature_level]
          properties:
            id: {$ref: '#/components/schemas/Hex64'}
            name: {type: string}
            generation: {$ref: '#/components/schemas/Count'}
            map_epoch: {$ref: '#/components/schemas/Epoch'}
            nodes: {$ref: '#/components/schemas/Count'}
            health: {$ref: '#/components/schemas/HealthStatus'}
            feature_level: {$ref: '#/components/schemas/Count'}
            migrating: {type: boolean, description: 'Present while the cluster migrates its data. Most routes then respond with 503 `not_ready`.'}
        last_sync: {$ref: '#/components/schemas/LastSync'}
        age_ms: *age
        uptime_ms: {type: integer, format: int64}
        time: {$ref: '#/components/schemas/Time', description: By the clock of the node}
        quotas:
          type: array
          items:
            type: object
            required: [of, used_bytes, quota_bytes]
            properties:
              of: {enum: [values, services, sessions, locks, tokens, queries]}
              used_bytes: {type: integer, format: int64}
              quota_bytes: {type: integer, format: int64}
              setting: {type: string, description: The setting of the cluster that raises it}
        counts:
          type: array
          description: The limits on the number of records in the whole cluster
          items:
            type: object
            required: [of, count, limit]
            properties:
              of: {enum: [services, sessions, tokens, queries, groups, workers, group_partitions, leader_sinks, nodes]}
              count: {type: integer, format: int64}
              limit: {type: integer, format: int64}
        disk:
          type: object
          description: The file system with the data of the node
          required: [free, size, full]
          properties:
            free: {type: integer, format: int64, description: Bytes}
            size: {type: integer, format: int64, description: Bytes}
            full: {type: boolean, description: Writes wait for disk space}
        plugins: {$ref: '#/components/schemas/Plugins'}
    Plugins:
      type: array
      items:
        type: object
        required: [kind, id, instance, version, file, state]
        properties:
          kind: {enum: [consensus, transport, store, sink]}
          id: {type: string}
          instance: {type: string, description: 'Of a hook sink, its name'}
          version: {type: string}
          file: {type: string}
          state: {enum: [running, paused, failed, preparing, prepared, switching]}
          message: {type: string, description: Why it has failed}
    Upgrade:
      type: object
      required: [level, possible, newest, nodes]
      properties:
        level: {$ref: '#/components/schemas/Count', description: The feature level of the cluster}
        possible: {$ref: '#/components/schemas/Count', description: The level that all nodes know}
        newest: {$ref: '#/components/schemas/Count', description: The level that the newest node knows}
        nodes:
          type: array
          items:
            type: object
            required: [id, version, level, status]
            properties:
              id: {$ref: '#/components/schemas/NodeId'}
              version: {type: string}
              level: {$ref: '#/components/schemas/Count'}
              status: {type: string}
    Reload:
      type: object
      required: [taken, restart, cluster, problems]
      properties:
        taken: {description: These have taken effect., type: array, items: {$ref: '#/components/schemas/ChangedKey'}}
        restart:
          description: These wait for a restart of the node. Until then `before` applies.
          type: array
          items: {$ref: '#/components/schemas/ChangedKey'}
        cluster:
          description: These belong to the cluster, which has another value.
          type: array
          items:
            type: object
            required: [key, configured, cluster, reason]
            properties:
              key: {type: string}
              configured: {type: string}
              cluster: {type: string, description: This one applies.}
              reason: {type: string, description: 'Names the command that changes it, if there is one'}
        problems:
          description: Hook sinks whose plugin did not start. All else was taken.
          type: array
          items: {type: string}
        notes:
          description: Replaced plugin files that are not loaded, and removed sinks whose events are kept. Absent if empty.
          type: array
          items: {type: string}
    ChangedKey:
      type: object
      required: [key, before, after, secret]
      properties:
        key: {type: string, example: http.max_connections}
        before: {type: [string, 'null'], description: '`null`: not set, or secret'}
        after: {type: [string, 'null']}
        secret: {type: boolean, description: The values are not shown. Free text of plugins counts as secret.}
    LetterHolders:
      description: The nodes that have the sink, and those that did not respond
      type: array
      items:
        type: object
        required: [id]
        properties:
          id: {$ref: '#/components/schemas/NodeId'}
          total: {type: integer, description: The dead letters that it stores. Absent if it is silent.}
          overwritten: {type: integer, description: Letters that the size limit has removed since the node started. Absent if 0.}
          silence: {type: string, description: Why its letters are not known}
    HookErrors: {type: array, items: {type: string}, description: The errors of the first of `failed_partitions`}
    FailedPartitions:
      description: Up to 16 partitions for which the hook has thrown or panicked, and has not succeeded since
      type: array
      maxItems: 16
      items: {$ref: '#/components/schemas/PartitionId'}
    Program:
      type: object
      required: [name, state, runs, lag, pending_calls]
      properties:
        name: {type: string}
        state:
          description: '`stuck`: it has work, but has finished none for a minute. `down`: it has no run, and is listed for one more minute.'
          enum: [running, stuck, down]
        runs: {$ref: '#/components/schemas/Count', description: The processes that report under this name}
        lag: {$ref: '#/components/schemas/Count', description: The events from the first unhandled `partition_change` on}
        pending_calls: {$ref: '#/components/schemas/Count'}
        failed_partitions: {$ref: '#/components/schemas/FailedPartitions'}
        errors: {$ref: '#/components/schemas/HookErrors'}
        failed_count: {$ref: '#/components/schemas/Count', description: Absent if 0}
    Sink:
      type: object
      required:
        - name
        - plugin
        - scope
        - state
        - delivered
        - newest
        - lag
        - under_way
        - attempts
        - delivered_total
        - retries_total
        - dead_letters_total
        - last_error
      properties:
        name: {type: string}
        plugin: {type: string}
        scope: {enum: [every, leader], description: Which nodes deliver}
        copies: {const: true, description: 'Only for the sink with the copy hook, whose `delivered`, `newest` and `lag` count calls'}
        state:
          description: >-
            `starting`: the cursor is not yet known. `standby`: another node leads. `stuck`: a delivery has outlived its deadline. `failed`:
            the plugin called for its own end, or has crashed this node twice. `restarting`: the sink's own process has ended.
          enum: [running, paused, starting, restarting, standby, stuck, failed, stopped]
        delivered: {$ref: '#/components/schemas/EventSeq', description: The cursor. Every event up to it was delivered or filtered.}
        newest: {$ref: '#/components/schemas/EventSeq'}
        lag: {$ref: '#/components/schemas/Count', description: From `delivered` to `newest`}
        under_way: {$ref: '#/components/schemas/Count', description: Deliveries that have begun}
        attempts: {$ref: '#/components/schemas/Count', description: Attempts at the delivery that holds the others up}
        retried_type: {type: string, description: 'The type of that event, once an attempt has failed'}
        moves_data: {const: true, description: 'Only for a data hook, for which moves and drains wait'}
        delivered_total: {type: integer, format: int64}
        retries_total: {type: integer, format: int64}
        dead_letters_total: {type: integer, format: int64}
        last_error: {type: string}
        isolation: {enum: [inline, process]}
        recent_restarts: {type: integer, description: Absent after ten minutes without a restart}
        recent_dead_letters: {type: integer, description: 'Absent after ten minutes without a dead letter, and once all have been resent'}
        dead_letters_stored: {type: integer, description: 'The dead letters on this node, also those of earlier runs. Absent until they are counted.'}
        retrying: {const: true, description: 'Present while a sink that is `running` repeats a failed delivery'}
        failing: {const: true, description: 'Present while a sink that is `running` or in `standby` has recent dead letters, or has given up its latest event'}
        gaps_total: {type: integer, description: Absent if 0}
        recent_gaps: {type: integer, description: Absent after ten minutes without a gap}
        kept: {type: integer, description: "The released partitions that the server keeps, because nobody has copied them from it"}
        recent_gap_events: {type: integer, description: "The events in those gaps, including those that the sink's filter would have skipped"}
        backlog_bytes: {type: integer, format: int64, description: Absent if 0}
        backlog_error: {type: string, description: Why the backlog drops or cannot save events}
        cannot_start: {type: boolean, description: The plugin's start is being retried}
        failed_partitions: {$ref: '#/components/schemas/FailedPartitions'}
        errors: {$ref: '#/components/schemas/HookErrors'}
        failed_count: {$ref: '#/components/schemas/Count', description: 'Only for data hooks and embedding programs, and absent if 0'}
        restarts_total: {type: integer, format: int64, description: Of the sink's own process}
        pid: {type: integer, description: Of the sink's own process while it runs}
        last_exit: {type: string, description: Why the sink's own process has ended last}
        crashed_at: {$ref: '#/components/schemas/EventSeq', description: The event at which the sink has crashed this node twice}

    EventPage:
      type: object
      required: [events, last_seq, oldest_seq]
      properties:
        events: {type: array, items: {$ref: '#/components/schemas/Event'}}
        last_seq: {$ref: '#/components/schemas/EventSeq', description: '`since` of the next poll'}
        oldest_seq: {$ref: '#/components/schemas/EventSeq', description: 'From this event on, all of the requested types are retained'}
        history:
          description: Only without `since`. From this event on, all events are retained, whatever `types` is.
          type: object
          required: [seq, timestamp]
          properties:
            seq: {$ref: '#/components/schemas/EventSeq'}
            timestamp: {type: string, format: date-time}
            older_seq: {$ref: '#/components/schemas/EventSeq', description: 'From this earlier event on, the events of `older_types` are retained. Absent if there is none.'}
            older_timestamp: {type: string, format: date-time}
            older_types: {type: string, description: 'They are separated by commas, as in `types`.'}
    EventType:
      enum:
        - node_join
        - node_rejoin
        - node_leave
        - rebalance_start
        - partition_change
        - rebalance_complete
        - cluster_health_change
        - partition_released
        - partition_ready
        - service_change
        - value_change
        - leader_change
        - admin_action
        - session_change
        - group_change
        - gap
    Event:
      oneOf:
        - $ref: '#/components/schemas/NodeJoin'
        - $ref: '#/components/schemas/NodeRejoin'
        - $ref: '#/components/schemas/NodeLeave'
        - $ref: '#/components/schemas/RebalanceStart'
        - $ref: '#/components/schemas/PartitionChange'
        - $ref: '#/components/schemas/RebalanceComplete'
        - $ref: '#/components/schemas/ClusterHealthChange'
        - $ref: '#/components/schemas/PartitionReport'
        - $ref: '#/components/schemas/ServiceChange'
        - $ref: '#/components/schemas/ValueChange'
        - $ref: '#/components/schemas/LeaderChange'
        - $ref: '#/components/schemas/AdminAction'
        - $ref: '#/components/schemas/SessionChange'
        - $ref: '#/components/schemas/GroupChange'
        - $ref: '#/components/schemas/Gap'
      discriminator:
        propertyName: type
        mapping:
          node_join: '#/components/schemas/NodeJoin'
          node_rejoin: '#/components/schemas/NodeRejoin'
          node_leave: '#/components/schemas/NodeLeave'
          rebalance_start: '#/components/schemas/RebalanceStart'
          partition_change: '#/components/schemas/PartitionChange'
          rebalance_complete: '#/components/schemas/RebalanceComplete'
          cluster_health_change: '#/components/schemas/ClusterHealthChange'
          partition_released: '#/components/schemas/PartitionReport'
          partition_ready: '#/components/schemas/PartitionReport'
          service_change: '#/components/schemas/ServiceChange'
          value_change: '#/components/schemas/ValueChange'
          leader_change: '#/components/schemas/LeaderChange'
          admin_action: '#/components/schemas/AdminAction'
          session_change: '#/components/schemas/SessionChange'
          group_change: '#/components/schemas/GroupChange'
          gap: '#/components/schemas/Gap'
    EventHead:
      type: object
      required: [seq, type, id, index, epoch, timestamp]
      properties:
        seq: {$ref: '#/components/schemas/EventSeq'}
        type: {$ref: '#/components/schemas/EventType'}
        id: {type: string, pattern: '^[0-9a-f]{32}$', description: The same on every node and at every attempt}
        index: {$ref: '#/components/schemas/LogIndex'}
        epoch: {$ref: '#/components/schemas/Epoch', description: The epoch of the partition map after the change}
        timestamp: {$ref: '#/components/schemas/Time', description: The clock of the leader when it proposed the change}
        by: {type: string, examples: [token deploy], description: 'Who asked for the change. Absent: an anonymous client, or the cluster itself.'}
    NodeJoin:
      description: A node is part of the cluster for the first time.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [node, cluster_size, is_bootstrap]
          properties:
            type: {const: node_join}
            node: {$ref: '#/components/schemas/Node'}
            cluster_size: {$ref: '#/components/schemas/Count', description: 'Live nodes, this one included'}
            is_bootstrap: {type: boolean, description: Whether the node has bootstrapped the cluster}
    NodeRejoin:
      description: 'A node is back that was down or had left, or that has restarted.'
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [node, offline_duration_ms, last_seen_at, partitions_before_leave]
          properties:
            type: {const: node_rejoin}
            clean_stop: {const: true, description: Only if the node announced its stop}
            node: {$ref: '#/components/schemas/Node'}
            offline_duration_ms: {type: integer, format: int64}
            last_seen_at: {$ref: '#/components/schemas/Time'}
            partitions_before_leave: {$ref: '#/components/schemas/PartitionIds'}
    NodeLeave:
      description: A node is out.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [node, reason, partitions_owned, partitions_replica]
          properties:
            type: {const: node_leave}
            clean_stop: {const: true, description: Only if the node announced its stop}
            node: {$ref: '#/components/schemas/Node'}
            reason:
              description: '`health_check_failure`: down, may return. `graceful_shutdown`: drained.'
              enum: [health_check_failure, graceful_shutdown, removed_by_admin]
            partitions_owned: {$ref: '#/components/schemas/PartitionIds', description: As primary}
            partitions_replica: {$ref: '#/components/schemas/PartitionIds'}
    RebalanceStart:
      description: A rebalance begins.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - $ref: '#/components/schemas/RebalancePlan'
        - properties: {type: {const: rebalance_start}}
    RebalanceComplete:
      description: A rebalance is over.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - $ref: '#/components/schemas/RebalancePlan'
        - type: object
          required: [duration_ms, outcome]
          properties:
            type: {const: rebalance_complete}
            duration_ms: {type: integer, format: int64}
            outcome: {$ref: '#/components/schemas/RebalanceOutcome'}
    RebalancePlan:
      type: object
      required: [trigger, trigger_node_id, partitions_to_move, nodes_affected, plan]
      properties:
        trigger: {$ref: '#/components/schemas/RebalanceTrigger'}
        trigger_node_id: {$ref: '#/components/schemas/NodeId', description: 'Empty with `manual` and `uneven`'}
        partitions_to_move: {$ref: '#/components/schemas/Count'}
        nodes_affected: {$ref: '#/components/schemas/NodeIds'}
        plan: {$ref: '#/components/schemas/Plan'}
    PartitionChange:
      description: 'A partition has other owners, or one of its owners has to copy. One event for each node that has something to copy.'
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required:
            - partition_id
            - copy_from_nodes
            - copy_to_node
            - change_reason
            - old_primary
            - new_primary
            - partition_epoch
          properties:
            type: {const: partition_change}
            partition_id: {$ref: '#/components/schemas/PartitionId'}
            copy_from_nodes: {$ref: '#/components/schemas/NodeIds', description: Live nodes that have the data}
            copy_to_node: {$ref: '#/components/schemas/NodeId', description: 'Empty: nobody has anything to copy.'}
            change_reason:
              enum:
                - initial_assignment
                - rebalance
                - handoff_completed
                - failover
                - node_removed
                - rejoin
                - store_start
                - handoff_mode
                - store_failure
                - store_return
                - gathering
            old_primary: {$ref: '#/components/schemas/NodeId', description: 'Empty: there was none.'}
            new_primary: {$ref: '#/components/schemas/NodeId'}
            partition_epoch: {$ref: '#/components/schemas/Epoch', description: The fencing token}
            copy_from: {type: array, items: {$ref: '#/components/schemas/NodeAddress'}}
            copy_to: {$ref: '#/components/schemas/NodeAddress'}
    NodeAddress:
      type: object
      description: Where a node was reached when the event happened
      required: [id, ip, services]
      properties:
        id: {$ref: '#/components/schemas/NodeId'}
        ip: {type: string}
        services: {$ref: '#/components/schemas/Services'}
    PartitionReport:
      description: '`partition_ready`: the node has reported its copy. `partition_released`: the node is no owner any more.'
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [partition_id, node, partition_epoch]
          properties:
            type: {enum: [partition_ready, partition_released]}
            partition_id: {$ref: '#/components/schemas/PartitionId'}
            node: {$ref: '#/components/schemas/NodeId'}
            partition_epoch: {$ref: '#/components/schemas/Epoch'}
    ClusterHealthChange:
      description: The health of the cluster is another one.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required:
            - healthy_nodes
            - unhealthy_nodes
            - total_nodes
            - status
            - unhealthy_node_ids
            - partitions_offline
            - partitions_under_replicated
          properties:
            type: {const: cluster_health_change}
            healthy_nodes: {$ref: '#/components/schemas/Count'}
            unhealthy_nodes: {$ref: '#/components/schemas/Count'}
            total_nodes: {$ref: '#/components/schemas/Count'}
            status: {$ref: '#/components/schemas/HealthStatus'}
            unhealthy_node_ids: {$ref: '#/components/schemas/NodeIds'}
            partitions_offline: {$ref: '#/components/schemas/Count'}
            partitions_under_replicated: {$ref: '#/components/schemas/Count'}
    ServiceChange:
      description: 'A service of a node came, went or changed.'
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [service, service_id, node, change, passing, address, port, tags, meta, status]
          properties:
            type: {const: service_change}
            service: {type: string}
            service_id: {type: string, description: 'Of a service of the configuration: the id of its node'}
            node: {$ref: '#/components/schemas/NodeId'}
            previous_node:
              $ref: '#/components/schemas/NodeId'
              description: Only with `updated`, when a cluster-wide instance has moved away from this node.
            change: {enum: [registered, updated, deregistered, passing, warning, failing]}
            passing: {type: boolean}
            address: {type: string}
            port: {type: integer, minimum: 0, maximum: 65535}
            tags: {type: array, items: {type: string}}
            meta: {type: object, additionalProperties: {type: string}}
            status: {$ref: '#/components/schemas/CheckStatus'}
    ValueChange:
      description: A value was set or deleted. The value itself is not in the event.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [key, change, version, size]
          properties:
            type: {const: value_change}
            key: {type: string}
            change: {enum: [set, deleted]}
            expired: {const: true, description: Deleted because its ttl was over}
            version: {$ref: '#/components/schemas/Version'}
            size: {$ref: '#/components/schemas/Count'}
    LeaderChange:
      description: Another node leads.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [leader_id, previous_leader_id, term]
          properties:
            type: {const: leader_change}
            leader_id: {$ref: '#/components/schemas/NodeId'}
            previous_leader_id: {$ref: '#/components/schemas/NodeId', description: 'Empty: none was known.'}
            term: {$ref: '#/components/schemas/Term'}
    AdminAction:
      description: An operator has changed something. Other events tell what follows from it.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [action, subject, changed]
          properties:
            type: {const: admin_action}
            action: {type: string, examples: [set_cluster_settings]}
            subject: {type: string, description: 'What was changed, such as a node. Empty: the cluster.'}
            changed:
              type: object
              additionalProperties:
                type: object
                required: [from, to]
                properties:
                  from: {type: string}
                  to: {type: string}
    SessionChange:
      description: A session or one of its locks has changed.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [session, name, change]
          properties:
            type: {const: session_change}
            session: {$ref: '#/components/schemas/SessionId'}
            name: {type: string}
            change: {enum: [created, acquired, released, ended]}
            key: {type: string, description: 'With `acquired` and `released`'}
            lock_index: {$ref: '#/components/schemas/LogIndex', description: 'Likewise: the fencing number'}
            lock_delay: {$ref: '#/components/schemas/Duration', description: 'With `released`: nobody gets the lock for this long'}
            space: {const: consul, description: 'Of a key that a client of Consul has locked'}
            reason: {enum: [expired, check_failed, deleted, node_removed, restored], description: 'With `ended`'}
    GroupChange:
      description: A group, one of its workers or some of its grants have changed.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [group, change, grants_changed]
          properties:
            type: {const: group_change}
            group: {type: string}
            change: {enum: [created, changed, deleted, worker_joined, worker_changed, worker_left, grants_changed, partition_failed]}
            partition: {type: string, description: 'With `partition_failed`'}
            failures: {$ref: '#/components/schemas/Count', description: Its consecutive failures}
            worker: {$ref: '#/components/schemas/WorkerName', description: 'If the change is that of one worker'}
            run: {$ref: '#/components/schemas/WorkerName'}
            reason: {type: string, description: 'With `worker_left`: `left`, `expired`, `evicted`, `grace_over` or `restored`. With `partition_failed`: any text.'}
            grants_changed: {$ref: '#/components/schemas/Count'}
            grants: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Grant'}, description: 'Absent if there are more than 64: read the map.'}
    Gap:
      description: Only for hook sinks, which missed events that are no longer retained. It stands for those events.
      allOf:
        - $ref: '#/components/schemas/EventHead'
        - type: object
          required: [from_seq, to_seq]
          properties:
            type: {const: gap}
            from_seq: {$ref: '#/components/schemas/EventSeq'}
            to_seq: {$ref: '#/components/schemas/EventSeq'}
