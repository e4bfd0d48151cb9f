# Lock "{{lock}}" in etcd: a key that is bound to a lease
# Without a time limit, a renewal could wait for an answer until the lease has expired.
# On macOS, install coreutils for the command timeout.
ask() { timeout {{timeout_s}} etcdctl "$@"; }
lease=$(ask lease grant {{ttl_s}} | cut -d ' ' -f 2)
[ -n "$lease" ] || exit 1

# Acquire: create the key if it does not exist, which means that its create revision is 0.
# The three parts (condition, then, else) each end with an empty line.
answer=$(ask txn --write-out=fields <<EOF
create("locks/{{lock}}") = "0"

put --lease=$lease "locks/{{lock}}" "{{worker}}"
get "locks/{{lock}}"


EOF
)
# The token is the key's create revision. No revision: another worker holds the lock.
token=$(echo "$answer" | awk '/"CreateRevision"/ { print $3 }')
if [ -z "$token" ]; then
  ask lease revoke "$lease"
  exit 1
fi
echo "acquired with token $token"

# Renew every {{renew_ms}} ms during the work. Error: the lock may be lost, stop the work.
# A paused worker learns this too late: send the token with every write.
ask lease keep-alive --once "$lease" || exit 1

# Release: this also deletes the key.
ask lease revoke "$lease"
