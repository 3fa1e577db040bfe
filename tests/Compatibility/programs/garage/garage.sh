#!/usr/bin/env bash
# Checks that a program written against Mesh 1.9.0 still works on the data that 1.9.0 stored. See README.md.
#
#   garage.sh MESH_CHECKOUT           checks; the checkout is left as it is
#   garage.sh --store MESH_CHECKOUT   writes `fixtures` again. Only for the commit that README.md names
#
# COMPAT_PORT and COMPAT_WORK work as in ../bank/bank.sh. Needs jq, sqlite3 and PostgreSQL's server.
set -u
storing=false
[ "${1:-}" != --store ] || { storing=true; shift; }
[ $# = 1 ] && [ -f "$1/Mesh.Actors/Mesh.Actors.csproj" ] || { echo "usage: $0 [--store] MESH_CHECKOUT" >&2; exit 2; }
checkout=$(realpath "$1") here=$(dirname "$(realpath "$0")") first=${COMPAT_PORT:-36700}
work=$(realpath -m "${COMPAT_WORK:-$(mktemp -d -t mesh-garage.XXXXXX)}")
. "$here/../bank/functions.sh"
. "$here/../depot/functions.sh"
. "$here/../clinic/functions.sh"
. "$here/../hotel/functions.sh"
data=$work/garage

# open_site SITE: starts the node. On PostgreSQL it is a replica. ASP.NET Core keeps a key in HOME.
open_site() {
  local setting=MESH_STATE_DIRECTORY=$data/SQLite
  [ "$store" = SQLite ] || setting="ConnectionStrings__garage=postgresql:///garage?host=$pg&user=bank"
  start "$node" Garage "$setting" MESH_NODE_NAME="$1" MESH_CLUSTER_NAME=garage Site="$1" HOME="$data"
}
background() { mesh --json background "$@"; }

# journal ACTION: prints the sorted entries of that action.
journal() { http /desk/journal | jq --arg action "$1 " 'map(select(startswith($action)) | ltrimstr($action)) | sort'; }

# find_jobs ID...: prints the state and the attempts of each job.
find_jobs() {
  local id
  for id; do http "/desk/job?id=$id" -w '\n'; done | jq -Rn '[inputs]'
}

for program in jq sqlite3; do command -v $program > /dev/null || { echo "FAILS: $program is not installed"; exit 1; }; done
rm -rf "$logs" "$data" "$work"/voters? && mkdir -p "$logs" "$data/SQLite"
if ! dotnet build "$here/garage.proj" -c Release -v q -p:MeshCheckout="$checkout" -p:RunAnalyzers=false -p:NuGetAudit=false -p:GenerateDocumentationFile=false \
  --artifacts-path "$work/build" > "$logs/build.log" 2>&1; then
  grep -E 'error' "$logs/build.log" | sort -u | head -20
  echo "FAILS to build against $checkout: $logs/build.log"
  exit 1
fi
echo "# Built in $SECONDS s"
trap finish EXIT
export ASPNETCORE_ENVIRONMENT=Development Logging__LogLevel__Microsoft=Warning
# These processes live for seconds, so optimizing their code again and spinning for work only cost time.
export DOTNET_TC_CallCountingDelayMs=100000 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
database || { echo "FAILS: PostgreSQL's server is not installed"; exit 1; }
createdb -h "$pg" -U bank garage

if $storing; then
  . "$here/store.sh"
  report
fi

sqlite3 -bail "$data/SQLite/state.db" < "$here/fixtures/sqlite.sql" > "$logs/restore.log" 2>&1
psql -h "$pg" -U bank -q -v ON_ERROR_STOP=1 -f "$here/fixtures/postgres.sql" garage >> "$logs/restore.log" 2>&1

in_each_store open_site new
in_each_store wait_for_node
check 'stored live' 'stored live'
store=SQLite node=1 is 'the test kit reads a configuration, has a route, and cancels a job' \
  '{"entries": 1, "queueLimit": 77, "isFound": true, "state": "Canceled"}' . http /desk/test-kit -m 300

# The second replica starts last, because the checks above read the journal of one process.
store=PostgreSQL node=3 open_site second
store=PostgreSQL node=3 wait_for_node
store=PostgreSQL node=2 run_parts reads
report
