# Lock "{{lock}}" in Redis: a key with a random value and an expiry time, and a counter for the tokens
value="{{worker}}-$(openssl rand -hex 16)"
# Without a time limit, a renewal could wait for an answer until the lease has expired.
# On macOS, install coreutils for the command timeout.
redis() { timeout {{timeout_s}} redis-cli -c "$@"; } # -c follows a cluster's redirections

# Acquire. The answer is the token. No answer: another worker holds the lock.
# The braces put the counter into the hash slot of the lock, which cluster mode requires.
token=$(redis EVAL '
  if redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then
    return redis.call("INCR", KEYS[2])
  end
  return false' 2 "lock:{{lock}}" "token:{lock:{{lock}}}" "$value" {{ttl_ms}})
# redis-cli prints the server's errors like answers, so accept only a number.
case $token in
  '' | *[!0-9]*) echo "not acquired. $token" >&2; exit 1 ;;
esac

# Renew every {{renew_ms}} ms during the work. Any answer but 1: stop the work.
renewed=$(redis EVAL '
  if redis.call("GET", KEYS[1]) == ARGV[1] then
    return redis.call("PEXPIRE", KEYS[1], ARGV[2])
  end
  return 0' 1 "lock:{{lock}}" "$value" {{ttl_ms}})
[ "$renewed" = 1 ] || exit 1

# Send $token with every write. A failover can set the counter back, and Redis then issues
# a token twice.

# Release. 0: the lock had expired, and another worker may have held it meanwhile.
redis EVAL '
  if redis.call("GET", KEYS[1]) == ARGV[1] then
    return redis.call("DEL", KEYS[1])
  end
  return 0' 1 "lock:{{lock}}" "$value"
