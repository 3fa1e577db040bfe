# The part of garage.sh that writes `fixtures`. Two sites run in turn on each store. The script changes nothing in the stores.
rm -rf "$here/fixtures" && mkdir "$here/fixtures"

store_early() {
  local name
  is 'a route has changed a logbook' '"5 wash fuel 7"' last desk 'trip?car=van'
  call gauge van set '{"level":"half"}'
  becomes 'two schedules are declared' 2 length http /desk/schedules
  for name in sweep audit; do
    background pause --schedule $name > /dev/null # or a later date would add runs
    desk "change?name=$name&hour=7"
  done
  desk 'repair?id=crashed' && desk 'repair?id=retried' && desk 'sync?id=failed&item=first' && desk 'remind?key=parked&text=first'
  becomes 'a job runs, and two jobs have failed' '["Running 1", "Failed 2", "Failed 2"]' . find_jobs crashed retried failed
  background retry workshop --prefix retried > /dev/null
  becomes 'a retried job has failed again' 4 'map(select(. == "retried")) | length' journal repair
  becomes 'that job is parked' '["Failed"]' 'map(split(" ")[0])' find_jobs retried
  becomes 'a delayed message is parked' '["parked remind"]' . parked bay
}

store_late() {
  becomes 'a crashed job has failed' '["Failed"]' 'map(split(" ")[0])' find_jobs crashed
  desk paint && desk poll && desk 'sync?id=busy&item=slow'
  becomes 'a job has enqueued its own ID' '["1"]' . journal poll
  becomes 'a unique job runs' '["slow"]' . journal sync
  desk 'sync?id=busy&item=next'
  becomes 'a job with an unknown argument is declined' true '.error != null' background job paint door
  { background pause workshop && background pause bay; } > /dev/null
  { background trigger sweep --at 2020-06-01T06:00Z && background trigger sweep --at 2021-06-01T06:00Z; } > /dev/null
  desk 'remind?key=cleared&text=before' && call bay cleared clear
}

run_site() { open_site "$1" && wait_for_node && "store_$1" && crash "$node"; }
for site in early late; do in_each_store run_site $site; done

sqlite3 "$data/SQLite/state.db" .dump \
  "select 'PRAGMA application_id=' || application_id || ';' from pragma_application_id" \
  "select 'PRAGMA user_version=' || user_version || ';' from pragma_user_version" \
  "select 'PRAGMA journal_mode=' || journal_mode || ';' from pragma_journal_mode" > "$here/fixtures/sqlite.sql"
pg_dump -h "$pg" -U bank --no-owner garage | grep -v -e '^\\\(un\)\?restrict' -e '^--' | cat -s > "$here/fixtures/postgres.sql"
