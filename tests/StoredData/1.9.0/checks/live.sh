# The APIs of 1.9.0 on one node.
settings() {
  local service
  for service; do http "/desk/settings?service=$service"; done | jq -s .
}

is 'the level, ConfigureServiceDefaults and the settings of a service apply' '[["RestoreState", "Auto", "5000"], ["RestoreState", "Off", "5000"]]' . \
  settings logbook lift
is 'the new causes of a suspicion keep their numbers' '[8, 9]' . http /desk/causes
is 'both overloads of ConfigureAkka apply' '["Welcome to new"]' . http /desk/greeting
is 'AllowMessages allows only the listed type' '[true, false]' . http /desk/serializer
is 'a route continues a stored logbook in order, with results, a refusal and a message without a reply' \
  '["5 entries", "bad-miles", "success", "8 entries", "5 wash fuel 7 5 wash fuel 7"]' . desk 'trip?car=van'
is 'KeepOrder keeps requests behind a slow request' '{"replies": 3, "order": ["ticket 1", "ticket 2", "ticket 3"]}' . desk tickets
becomes 'MaxQueueWait rejects a waiting call, which does not run' '{"reason": "Overloaded", "raised": 2}' . desk queue

desk 'repair?id=endless'
becomes 'a new job runs' true 'any(. == "endless")' journal repair
is 'CancelJobAsync finds that job' true . desk 'cancel?id=endless'
becomes 'that job is canceled' '["Canceled 1"]' . find_jobs endless
is 'CancelJobAsync does not find an unknown job' false . desk 'cancel?id=unknown'
