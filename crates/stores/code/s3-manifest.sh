# Store "{{store}}" in S3: a manifest that is replaced only if it has not changed
# $bucket is an existing bucket.
put() {
  aws s3api put-object --bucket "$bucket" --key "{{store}}/manifest.json" \
    --body manifest.json "$@"
}

# Create the manifest. PreconditionFailed (412): it exists already.
echo '{"results": []}' > manifest.json
put --if-none-match '*'

# Read the manifest before the work, and remember its ETag.
etag=$(aws s3api get-object --bucket "$bucket" --key "{{store}}/manifest.json" \
  --query ETag --output text manifest.json) || exit 1

# Add the result. Equal bytes have equal ETags: a random value makes them differ.
jq --arg nonce "$(openssl rand -hex 16)" '.results += ["part-1"] | .nonce = $nonce' \
  manifest.json > new.json && mv new.json manifest.json || exit 1

# Write. 412: rejected, the manifest has changed since then. Stop the work, and read
# again only after a new grant. A check of the lock is not enough: a pause can follow it.
# 409 (ConditionalRequestConflict): another write was in progress. Treat it like 412.
put --if-match "$etag" || exit 1
