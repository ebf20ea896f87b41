# One of two PostgreSQL nodes. Written by deploy/configure-cluster.
scope: mulin
name: ${NAME}

restapi:
  listen: ${PATRONI}
  connect_address: ${PATRONI}
  authentication: {username: patroni, password: "${PATRONI_PASSWORD}"}

# Not `etcd3`: with it Patroni 3.0 renews the leader's key without comparing it. A primary that was cut off then takes
# the key back when the network heals, and all that its successor wrote is lost.
etcd:
  hosts: ${ETCD_CLIENTS}

bootstrap:
  dcs:  # read once; change it later with `patronictl edit-config`
    ttl: 20  # the least that Patroni allows; most of a failover is spent waiting for it
    loop_wait: 2
    retry_timeout: 8
    # A commit waits for the standby. Not strict: with one node left, writing goes on without a second copy.
    synchronous_mode: true
    failsafe_mode: true
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 400  # 25 streets, each with up to 5 on either server and 3 more during its backup
        shared_buffers: 1GB
        password_encryption: scram-sha-256
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums

watchdog:
  mode: "${WATCHDOG}"

postgresql:
  listen: ${POSTGRES}
  connect_address: ${POSTGRES}
  bin_dir: ${POSTGRES_PROGRAMS}
  data_dir: ${ROOT}/var/lib/postgresql/mulin
  pgpass: ${ROOT}/var/lib/postgresql/mulin.pgpass
  authentication:
    superuser: {username: postgres, password: "${POSTGRES_PASSWORD}"}
    replication: {username: replicator, password: "${REPLICATOR_PASSWORD}"}
  parameters:
    unix_socket_directories: ${ROOT}/var/lib/postgresql
    # A server that is cut off in mid-transaction keeps its locks, the register's too, until its connection is given up.
    tcp_keepalives_idle: 5
    tcp_keepalives_interval: 2
    tcp_user_timeout: 20000
  pg_hba:
    - local all postgres peer
    - host all all ${FIRST}/32 scram-sha-256
    - host all all ${SECOND}/32 scram-sha-256
    - host replication replicator ${FIRST}/32 scram-sha-256
    - host replication replicator ${SECOND}/32 scram-sha-256
