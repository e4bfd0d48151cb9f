# Store "{{store}}" on a SCSI disk that rejects the writes of other hosts
# $disk is the device. Run this as root, once, right after this worker has acquired the
# lock. The latest caller wins: a worker that is paused before it removes the next holder.
key=1$(openssl rand -hex 7)

# Register this host. Only registered hosts can write to a reserved disk.
sg_persist --out --register-ignore --param-sark="$key" "$disk" || exit 1

# Remove the other hosts, and abort the commands that they have queued. The disk rejects
# their late writes (reservation conflict).
keys=$(sg_persist --in --read-keys "$disk") || exit 1
for other in $(echo "$keys" | sed -n 's/^ *0x//p' | sort -u); do
  if [ "$other" != "$key" ]; then
    sg_persist --out --preempt-abort --param-rk="$key" --param-sark="$other" \
      --prout-type=5 "$disk" || exit 1
  fi
done

# Reserve the disk. Type 5 is Write Exclusive, Registrants Only.
sg_persist --out --reserve --param-rk="$key" --prout-type=5 "$disk" || exit 1

# Read, work and write here. After a reservation conflict, stop and do not register again.

# Release after the work: without its registration, this host loses the reservation too.
sg_persist --out --register --param-rk="$key" --param-sark=0 "$disk"
