# The configuration of each Patroni. Replace the variables: PAIR is the pair's name, NODE and HOST are the machine's
# name and address, and HOME is a directory of the server's user.
scope: ${PAIR}
name: ${NODE}
restapi:
  listen: ${HOST}:8008
  connect_address: ${HOST}:8008
  authentication: {username: patroni, password: "${PASSWORD}"}
consul:
  host: ${HOST}:8500
  register_service: true
  service_check_interval: 1s

bootstrap:
  initdb: [{encoding: UTF8}, data-checksums]
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
    # Only a standby that has every acknowledged commit is promoted.
    synchronous_mode: true
    # Patroni would otherwise drop the slot of a move.
    ignore_slots: [{type: logical, plugin: pgoutput}]
    # Patroni 4 would otherwise keep unused slots for cascading and removed members, and moves would wait for them.
    member_slots_ttl: 0
    postgresql:
      use_pg_rewind: true
      # ../postgresql.conf explains these.
      parameters:
        wal_level: logical
        max_replication_slots: 32
        max_wal_senders: 32
        max_logical_replication_workers: 8
        max_worker_processes: 16
        wal_retrieve_retry_interval: 500ms
        max_slot_wal_keep_size: 10GB

postgresql:
  listen: ${HOST}:5432
  connect_address: ${HOST}:5432
  bin_dir: ${PGBIN}
  data_dir: ${HOME}/data
  pgpass: ${HOME}/pgpass
  authentication:
    superuser: {username: postgres, password: "${PASSWORD}"}
    replication: {username: replicator, password: "${PASSWORD}"}
  pg_hba: ["host all,replication all samenet scram-sha-256"]
  basebackup: {checkpoint: fast}
  parameters: {unix_socket_directories: ""}
