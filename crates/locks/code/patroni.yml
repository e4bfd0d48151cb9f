# Patroni: the primary holds the leader lock in the DCS and renews it in every loop
scope: "{{lock}}"
name: "{{worker}}" # each node needs its own name and addresses
restapi: {listen: "0.0.0.0:8008", connect_address: "{{worker}}:8008"}
{{dcs}}
bootstrap:
  # Only used for a new cluster. Later, change these values with patronictl edit-config.
  dcs:
    # Patroni raises a ttl below 20. If the ttl is below loop_wait + 2 * retry_timeout,
    # it shortens these two.
    ttl: {{patroni_ttl_s}} # the lease
    loop_wait: {{renew_s}}
    retry_timeout: {{retry_timeout_s}} # after this time without the DCS, the primary is demoted
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "{{worker}}:5432"
  data_dir: /var/lib/postgresql/patroni
  # Without the first rule, no replica can join. Replace the last "all" with your network.
  pg_hba:
    - host replication replicator all scram-sha-256
    - host all all all scram-sha-256
  authentication:
    superuser: {username: postgres, password: change-me}
    replication: {username: replicator, password: change-me}
# Resets the host when Patroni is paused and cannot demote PostgreSQL before the lease
# expires. Without a watchdog, there can be two primaries.
watchdog:
  mode: required # a host without the device cannot create or lead the cluster
  device: /dev/watchdog
  safety_margin: 5 # reset the host this many seconds before the lease expires
