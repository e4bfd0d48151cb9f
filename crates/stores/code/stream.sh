# Store "{{store}}" as an S2 stream: an append succeeds only at the expected position
# $basin is an existing basin.
stream="s2://$basin/{{store}}"
s2 create-stream "$stream"

# Read the end of the stream before the work: the next sequence number.
next=$(s2 check-tail "$stream" | cut -d ' ' -f 1)
[ -n "$next" ] || exit 1

# A late write of the previous holder is accepted if it comes before this one.
# Write. Status 412: rejected, another worker has written since then. Stop the work, and
# read again only after a new grant. A check of the lock is not enough: a pause can follow it.
# After a timeout, read the stream: the record may have been appended.
echo 'item-1 done' | s2 append --match-seq-num "$next" "$stream" || exit 1
