# Lock "{{lock}}" in Redis: a key with a random value and an expiry time
value="{{worker}}-$(openssl rand -hex 16)"
# Without a time limit, a renewal could wait for an answer until the lease has expired.
# On macOS, install coreutils for the command timeout.
redis() { timeout {{timeout_s}} redis-cli -c "$@"; } # -c follows a cluster's redirections

# Acquire. Any answer but OK: another worker holds the lock, or Redis has failed.
[ "$(redis SET "lock:{{lock}}" "$value" NX PX {{ttl_ms}})" = OK ] || exit 1

# Renew every {{renew_ms}} ms during the work. Any answer but 1: stop the work.
renewed=$(redis EVAL '
  if redis.call("GET", KEYS[1]) == ARGV[1] then
    return redis.call("PEXPIRE", KEYS[1], ARGV[2])
  end
  return 0' 1 "lock:{{lock}}" "$value" {{ttl_ms}})
[ "$renewed" = 1 ] || exit 1

# There is no token for the store. If it has a fence, acquire the lock with a script that
# also increments a counter, and send the counter's value with each write.

# Release. 0: the lock had expired, and another worker may have held it meanwhile.
redis EVAL '
  if redis.call("GET", KEYS[1]) == ARGV[1] then
    return redis.call("DEL", KEYS[1])
  end
  return 0' 1 "lock:{{lock}}" "$value"
