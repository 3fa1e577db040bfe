#!/usr/bin/env bash
# Writes the folder `fixtures` again, with the output of an earlier `dotnet build`. Do not run it after release 2.0.0. See README.md.
STORED_DATA_WORK=$(mktemp -d -t mesh-stored.XXXXXX)
root=$(realpath "$(dirname "$0")/../../..")
for project in tests/StoredData/Host:StoredData.Host Mesh.Node:Mesh.Node Mesh.Pbm:Mesh.Pbm; do
  mkdir -p "$STORED_DATA_WORK/bin/${project#*:}" && cp -r "$root/${project%:*}/bin/Debug/net11.0" "$STORED_DATA_WORK/bin/${project#*:}/release"
done
find "$STORED_DATA_WORK/bin" -name '*.pdb' -delete # or the stored stack traces would contain local paths
. "$(dirname "$0")/harbor.sh"
echo "logs: $logs"

# send ROUTE KEY...: posts each key to a route, in a span that the stored rows refer to.
send() {
  local key
  for key in "${@:2}"; do
    desk "$1?key=$key" -H 'traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01' -H 'tracestate: harbor=1'
  done
}
sail() { for key; do call voyage "$key" start "{\"input\":\"$key\"}"; done; }
has_rows() { becomes "$1" '[]' "$2 - ." rows; }
has_begun() { becomes "$1" '[]' "$2 - ." journal; }

# The clock of this site is 100 years ahead, so its records and IDs do not expire, and its delayed work does not become due.
store_future() {
  local name
  desk 'crane/enqueue?key=job-discarded&name=job-failed'
  desk 'crane/enqueue?key=job-replaced&name=job-failed'
  has_rows 'two jobs have failed' '["crane job-discarded job failed", "crane job-replaced job failed"]'
  send crane/enqueue-later job-replaced job-scheduled job-canceled
  has_rows 'a job is replaced' '["crane job-replaced job scheduled", "crane job-canceled job scheduled"]'
  change Delete crane Failed
  send crane/cancel-job job-canceled
  send crane/enqueue job-succeeded job-retrying
  for name in run-succeeded run-retrying run-failed; do background trigger $name --at 2020-06-01T06:00Z > /dev/null; done

  send berth/send message-retrying message-crashed
  desk 'tug/send?key=message-suspect&name=suspect-running'
  send berth/send-later message-scheduled message-deleting
  desk 'berth/send-later?key=message-parent&seconds=0'
  send yard/enqueue-later job-withdrawn && send yard/send-later message-withdrawn
  call berth reminder-scheduled remind '{"seconds":86400}'
  call yard event-queued follow
  desk 'publish?name=event-retrying&isSealed=true'
  desk 'once?name=message-once'
  desk 'start-later?name=scheduled' && desk 'start-later?name=withdrawn'

  sail completed refused canceled terminated canceling waiting sleeping parent step-retrying
  call voyage canceled cancel && call voyage canceling cancel && call voyage terminated terminate '{"reason":"storm"}'
  becomes 'instances have ended or wait' '["Completed", "Failed", "Cancelled", "Terminated", "Running"]' . phases completed refused canceled terminated child
  has_begun 'work has begun' '["message-crashed", "suspect-running", "message-once", "voyage-step-retrying"]'
  has_rows 'work waits for a retry' '["crane job-retrying job retrying", "crane run-retrying job retrying", "crane run-failed job failed",
    "berth message-retrying message retrying", "berth event-retrying message retrying", "berth message-parent message scheduled"]'
  becomes 'jobs have ended' 5 length records
}

# The clock of the other sites is two years behind, so all their leases and delays have ended. They do not offer the service `yard`.
store_stopped() {
  local name
  for name in succeeded retrying failed running paused; do background pause --schedule run-$name > /dev/null; done # or a later date would add runs
  send crane/enqueue job-failed
  send berth/send message-refused
  desk 'berth/send-later?key=message-failed&seconds=0'
  desk 'publish?name=event-failed&isSealed=false' && desk 'publish?name=event-queued&isSealed=true'
  call berth reminder-failed remind '{"seconds":1}'
  sail expired overslept step-failed
  call voyage timed-out startWith '{"input":"timed-out","options":{"timeout":"00:00:01"}}'
  has_rows 'work is parked' '["crane job-failed job failed", "berth message-failed message failed", "berth message-refused message failed",
    "berth message-crashed message failed", "berth event-failed message failed", "berth reminder-failed message failed"]'
  becomes 'instances have ended' '["Completed", "Failed", "Terminated"]' . phases expired step-failed timed-out
  becomes 'a subscription waits' true 'tostring | contains("waiting")' mesh --json state show mesh-topics subscribers
  has_begun 'a message runs again after the crash' '["suspect-running"]' # the stop interrupts that message, which keeps its crash
  background pause tug --reason repairs > /dev/null
  desk 'route?name=message-routed'
}

store_crashed() {
  background trigger run-paused --at 2020-06-01T06:00Z > /dev/null && background trigger run-running --at 2020-06-01T06:00Z > /dev/null
  send tug/enqueue job-paused && send tug/send message-paused
  send crane/enqueue job-running parent-running caller-running && send berth/send message-running
  desk 'publish?name=event-running&isSealed=true'
  sail calling blocked step-running slot-running
  has_begun 'work runs' '["job-running", "parent-running", "caller-running", "run-running", "message-running", "event-running",
    "voyage-step-running", "voyage-slot-running"]'

  sail step-queued slot-queued
  desk 'crane/enqueue?key=job-running&name=job-superseded' && desk 'crane/enqueue?key=job-running&name=job-newest'
  desk 'berth/send?key=message-running&name=message-behind'
  send crane/enqueue-later job-overdue && send berth/send-later message-overdue
  call berth reminder-overdue remind '{"seconds":86400}'
  send yard/send message-queued && send yard/enqueue job-new && send yard/send-later message-new
  send yard/cancel-job job-withdrawn && send yard/cancel-message message-withdrawn
  becomes 'a job has replaced a waiting job' 1 length rows "cast(envelope as text) like '%\"replaced\"%'"
  becomes 'an instance is blocked' '["Blocked"]' . phases blocked

  # A node admits these two cancellations within milliseconds. A trigger fails that transaction, so that the crash comes first.
  if [ "$store" = SQLite ]; then
    sql "create trigger hold before delete on mesh_message when old.kind = 'cancellation' begin select raise(abort, 'held'); end"
  else
    sql "create function hold() returns trigger language plpgsql as 'begin raise ''held''; end';
      create trigger hold before delete on mesh_message for each row when (old.kind = 'cancellation') execute function hold()"
  fi > /dev/null
  call voyage withdrawn cancel && send berth/send message-deleting
  has_rows 'two cancellations are stored' '["voyage withdrawn cancellation new", "berth message-deleting cancellation new"]'
}

store_all() {
  local site
  trap 'kill -9 "${nodes[@]}" 2> /dev/null' EXIT
  for site in future stopped crashed; do
    : > "$data/$store/journal"
    start_node HarborSite=$site && wait_for_node && "store_$site"
    if [ $site = stopped ]; then stop "$node"; else { kill -9 "${nodes[$node]}" && wait "${nodes[$node]}"; } 2> /dev/null; fi
    unset "nodes[$node]"
  done
  [ "$failures" = 0 ]
}

database && createdb -h "$pg" -U bank harbor
(store=PostgreSQL node=2 store_all) &
postgres_sites=$!
(store=SQLite node=1 store_all) || failures=1
wait $postgres_sites && [ "$failures" = 0 ] || exit 1
store=SQLite sql 'drop trigger hold' > /dev/null && store=PostgreSQL sql 'drop function hold cascade' > /dev/null 2>&1

rm -rf "$here/fixtures" && mkdir "$here/fixtures"
sqlite3 "$data/SQLite/state.db" .dump \
  "select 'PRAGMA application_id=' || application_id || ';' from pragma_application_id" \
  "select 'PRAGMA user_version=' || user_version || ';' from pragma_user_version" \
  "select 'PRAGMA journal_mode=' || journal_mode || ';' from pragma_journal_mode" > "$here/fixtures/sqlite.sql"
pg_dump -h "$pg" -U bank --no-owner harbor | grep -v -e '^\\\(un\)\?restrict' -e '^--' | cat -s > "$here/fixtures/postgres.sql"
store=SQLite transfer --state-export "$here/fixtures/export.jsonl" && chmod 644 "$here/fixtures/export.jsonl" || exit 1

cd "$here/.." && sed -i '/  2\.0\.0\//d' SHA256SUMS && find 2.0.0/fixtures 2.0.0/checks -type f | sort | xargs sha256sum >> SHA256SUMS
rm -rf "$STORED_DATA_WORK"
