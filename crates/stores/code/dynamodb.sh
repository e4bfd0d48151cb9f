# Store "{{store}}" in DynamoDB: each transaction checks a fence item
# $token comes from the lock. Create the table once.
aws dynamodb create-table --table-name "{{store}}" --billing-mode PAY_PER_REQUEST \
  --attribute-definitions AttributeName=id,AttributeType=S \
  --key-schema AttributeName=id,KeyType=HASH > /dev/null
aws dynamodb wait table-exists --table-name "{{store}}"

# Before the first read, raise the fence: from now on, lower tokens are rejected.
# Then read with --consistent-read: another read can miss the previous holder's work.
aws dynamodb update-item --table-name "{{store}}" --key '{"id":{"S":"fence"}}' \
  --update-expression 'SET fence = :token' \
  --condition-expression 'attribute_not_exists(fence) OR fence <= :token' \
  --expression-attribute-values '{":token":{"N":"'"$token"'"}}' || exit 1

# Write. TransactionCanceledException with ConditionalCheckFailed: rejected, another
# worker has a newer token. With TransactionConflict: try again.
aws dynamodb transact-write-items --transact-items '[
  {"ConditionCheck": {
    "TableName": "{{store}}", "Key": {"id": {"S": "fence"}},
    "ConditionExpression": "fence <= :token",
    "ExpressionAttributeValues": {":token": {"N": "'"$token"'"}}}},
  {"Put": {
    "TableName": "{{store}}",
    "Item": {"id": {"S": "item-1"}, "result": {"S": "done"}}}}
]' || exit 1
