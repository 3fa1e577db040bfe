# The remaining work runs when an operator or a signal releases it.
released='["call-paused", "event-failed", "event-retrying", "job-failed", "job-paused", "job-replaced", "job-retrying", "job-scheduled",
  "message-crashed", "message-failed", "message-paused", "message-refused", "message-retrying", "message-scheduled", "message-successor",
  "reminder-failed", "reminder-scheduled", "run-failed", "run-paused", "run-retrying", "suspect-running", "voyage-calling", "voyage-child",
  "voyage-scheduled", "voyage-sleeping", "voyage-step-failed", "voyage-step-retrying", "voyage-waiting"]'

desk 'once?name=message-repeated' && desk 'publish?name=event-retrying&isSealed=true'
is 'the inbox refuses a stored ID from another caller, or with another event type' \
  '["request-id-reused", "request-id-reused"]' 'map(.code)' jq -s . \
  <(outcome curl -s -X POST "$(url "$node")/desk/once?name=message-foreign") <(outcome desk 'publish?name=event-retrying&isSealed=false')

desk resume > /dev/null
run_now crane Scheduled && run_now crane Retrying && run_now berth Scheduled && run_now berth Retrying && run_now voyage Scheduled
change RunNow berth Scheduled && change RunNow voyage Scheduled && change RunNow voyage Retrying # a reminder, a sleep and a step
change Retry crane Failed && change Retry berth Failed
call voyage step-failed retry
for key in waiting child canceling; do call voyage $key clear '{"clearance":{}}'; done

becomes 'the remaining instances end' '["Completed"]' unique \
  phases waiting sleeping parent child calling scheduled step-retrying step-failed
becomes 'a stored cancellation ends its instance' '["Cancelled"]' . phases canceling
becomes 'no row remains' '[]' . rows
becomes 'all work has run once, and the inbox has dropped two repeated sends' \
  "$(jq -n "$continued + $released | sort")" . journal
