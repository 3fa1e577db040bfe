# The part of bakery.sh that writes `fixtures`. Three sites run in turn on each store. The script changes nothing in the stores.
rm -rf "$here/fixtures" && mkdir "$here/fixtures"

# The clock of this site is 100 years ahead, so its records do not expire, and its delayed job does not become due.
store_future() {
  local id
  for id in succeeded discarded; do desk "enqueue?id=$id"; done
  for id in distant canceled; do desk "delay?id=$id&seconds=86400"; done
  desk 'cancel?id=canceled'
  { background trigger cake --at 2020-06-01T06:00Z && background trigger refill --at 2020-06-01T06:00Z; } > /dev/null
  becomes 'jobs have ended or failed' '["Succeeded 1", "Canceled 0", "Failed 2"]' . find_jobs succeeded canceled discarded
  { background delete oven failed --yes && background trigger cake --at 2021-06-01T06:00Z; } > /dev/null
  becomes 'three runs have ended' 3 'map(select(endswith("Succeeded"))) | length' http /desk/runs
}

store_early() {
  local dough
  desk 'inspect?key=crashed'
  for dough in rye wheat sticky; do call batch $dough start "{\"input\":\"$dough\"}"; done
  becomes 'two steps and a message run' 3 length http /desk/journal
  ring rye && ring wheat && ring sticky
  becomes 'two nested races have ended' '["open", "open"]' 'map(.open[].name)' each batch status rye wheat
  becomes 'a step delays a race' '[true]' '.open | map(.delaysRace)' call batch sticky status
}

store_late() {
  local id
  call shelf reminded planInspection '{"due":"2020-06-01T06:00:00Z"}'
  becomes 'two failure handlers run' '["crashed Crashed 0", "reminded Failed 2020"]' . journal handle
  call order spelt start '{"input":"spelt"}'
  becomes 'a child is queued' '["Running", "Child batch"]' "$waits" call order spelt status
  call order spelt cancel
  for id in failed leased; do desk "enqueue?id=$id"; done
  becomes 'a job has failed, and a job runs' '["Failed 2", "Running 1"]' . find_jobs failed leased
  { background pause oven && background pause shelf; } > /dev/null
  for id in cake refill; do background pause --schedule $id > /dev/null; done # or a later date would add runs
  desk "follow-up?id=$(desk 'bake?item=generated')"
  for id in chosen withdrawn; do desk "enqueue?id=$id"; done
  desk 'cancel?id=withdrawn' && desk 'delay?id=overdue&seconds=30'
  desk 'fill?key=kept' && desk 'fill?key=removed' && call shelf removed remove
}

run_site() {
  open_site "$1" && wait_for_node && "store_$1"
  if [ "$1" = future ]; then stop "$node"; else crash "$node"; fi
}
for site in future early late; do in_each_store run_site $site; done

sqlite3 "$data/SQLite/state.db" .dump \
  "select 'PRAGMA application_id=' || application_id || ';' from pragma_application_id" \
  "select 'PRAGMA user_version=' || user_version || ';' from pragma_user_version" \
  "select 'PRAGMA journal_mode=' || journal_mode || ';' from pragma_journal_mode" > "$here/fixtures/sqlite.sql"
pg_dump -h "$pg" -U bank --no-owner bakery | grep -v -e '^\\\(un\)\?restrict' -e '^--' | cat -s > "$here/fixtures/postgres.sql"
