# Lock "{{lock}}" in Consul: a session that holds a key
consul=http://localhost:8500/v1
# Without a time limit, a renewal could wait for an answer until the lease has expired.
ask() { curl --silent --show-error --fail --max-time {{timeout_s}} "$@"; }
session=$(ask -X PUT "$consul/session/create" -d '{
  "Name": "{{worker}}", "TTL": "{{ttl_s}}s", "LockDelay": "{{lock_delay_s}}s"
}' | jq -r .ID)
[ -n "$session" ] || exit 1

# Acquire. false: another worker holds the lock, or its lock-delay has not passed.
acquired=$(ask -X PUT "$consul/kv/locks/{{lock}}?acquire=$session" -d '{{worker}}')
if [ "$acquired" != true ]; then
  ask -X PUT "$consul/session/destroy/$session"
  exit 1
fi

# The token is the key's LockIndex. Check that the key still belongs to the session.
token=$(ask "$consul/kv/locks/{{lock}}?consistent" |
  jq ".[] | select(.Session == \"$session\") | .LockIndex")
[ -n "$token" ] || exit 1
echo "acquired with token $token"

# Renew every {{renew_ms}} ms during the work. Error: the lock may be lost, stop the work.
ask -o /dev/null -X PUT "$consul/session/renew/$session" || exit 1

# Release the key before the session: no lock-delay applies then.
ask -X PUT "$consul/kv/locks/{{lock}}?release=$session"
ask -X PUT "$consul/session/destroy/$session"
