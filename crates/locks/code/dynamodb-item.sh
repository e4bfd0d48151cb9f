# Lock "{{lock}}" in DynamoDB: an item with a holder, an expiry time and an epoch
# Create the table once.
aws dynamodb create-table --table-name locks --billing-mode PAY_PER_REQUEST \
  --attribute-definitions AttributeName=id,AttributeType=S \
  --key-schema AttributeName=id,KeyType=HASH > /dev/null
aws dynamodb wait table-exists --table-name locks
# Without a time limit, a renewal could wait for an answer until the lease has expired.
# On macOS, install coreutils for the command timeout.
update() {
  timeout {{timeout_s}} aws dynamodb update-item --table-name locks \
    --key '{"id":{"S":"{{lock}}"}}' "$@"
}
millis() { jq -n 'now * 1000 | floor'; }

# Acquire. ConditionalCheckFailedException: another worker holds the lock.
# The times come from the workers' clocks, which must agree. The token is the epoch.
now=$(millis) || exit 1
token=$(update --return-values UPDATED_NEW --query Attributes.epoch.N --output text \
  --update-expression 'SET holder = :me, expires = :until ADD epoch :one' \
  --condition-expression 'attribute_not_exists(expires) OR expires < :now' \
  --expression-attribute-values '{":me":{"S":"{{worker}}"}, ":one":{"N":"1"},
    ":now":{"N":"'"$now"'"}, ":until":{"N":"'$((now + {{ttl_ms}}))'"}}') || exit 1
echo "acquired with token $token"

# Renew every {{renew_ms}} ms during the work. Error: the lock may be lost, stop the work.
update --update-expression 'SET expires = :until' \
  --condition-expression 'epoch = :token' \
  --expression-attribute-values '{":token":{"N":"'"$token"'"},
    ":until":{"N":"'$(($(millis) + {{ttl_ms}}))'"}}' || exit 1

# Release. Keep the item: without it, the next epoch would be 1 again.
update --update-expression 'REMOVE holder, expires' \
  --condition-expression 'epoch = :token' \
  --expression-attribute-values '{":token":{"N":"'"$token"'"}}'
