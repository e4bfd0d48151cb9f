# Store "{{store}}" behind an external API: an idempotency key for each piece of work
# $api is the URL of the API.
charge() {
  for pause in 0 1 2 4 8 16; do
    sleep "$pause"
    # The key names the invoice and not the worker. If two workers send the same invoice,
    # the API executes it once and gives both the same answer.
    code=$(curl --silent --show-error --max-time 10 \
      --output answer.json --write-out '%{http_code}' \
      --header "Idempotency-Key: {{store}}-invoice-$1" \
      --data "invoice=$1" "$api/charges") || code=none
    case $code in
      2??) return 0 ;;
      # Send the same key again. No answer: the call may have been executed.
      # 409: a call with this key is still in progress. curl --retry does not repeat it.
      none | 409 | 429 | 5??) ;;
      *) break ;;
    esac
  done
  echo "invoice $1 failed with status $code" >&2
  return 1
}

for invoice in 1001 1002 1003; do
  charge "$invoice" || exit 1
done
# APIs forget keys, often after 24 hours. A worker that is paused for longer than that
# repeats the effect.
