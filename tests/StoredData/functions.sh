# The functions that the checks of all releases use. Each run.sh sets `application` and `first_port`, and then sources this file.
# Most functions work on the store $store, and on the node $node. The scripts in `checks` never change, so keep the names that they use.
set -u
here=$(dirname "$(realpath "$0")")
bin=${STORED_DATA_WORK:?Run .ci/suites/stored-data}/bin
work=$STORED_DATA_WORK/$(basename "$here")
data=$work/data logs=$work/logs
first_port=${STORED_DATA_PORT:-$first_port}
host=127.0.0.36 # the stored voters of 0.9.0 have this address
pg='' failures=0
declare -A nodes=()

export MESH_HOSTNAME=$host MESH_PBM_HOST=$host ASPNETCORE_ENVIRONMENT=Development Logging__LogLevel__Microsoft=Warning
# These processes live for seconds, so optimizing their code again and spinning for work only cost time.
export DOTNET_TieredPGO=0 DOTNET_gcServer=0 DOTNET_TC_CallCountingDelayMs=100000 DOTNET_EnableWriteXorExecute=0
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
mkdir -p "$logs" "$data/SQLite" "$data/PostgreSQL"
touch "$data/SQLite/journal" "$data/PostgreSQL/journal"

## Checks

# feature NAME PATTERN COMMAND...: passes if the command's output, joined into one line, matches the extended regular expression.
feature() {
  local name=$1 pattern=$2 output
  shift 2
  output=$("$@" 2>&1 < /dev/null | tr '\n' ' ')
  if grep -Eq -- "$pattern" <<< "$output"; then
    echo "ok      $name"
  else
    failures=$((failures + 1))
    echo "FAILED  $name: expected /$pattern/, got: ${output:0:900}"
  fi
}

# until_is PATTERN COMMAND...: repeats the command until its output matches, for at most two minutes, and prints the last output.
until_is() {
  local pattern=$1 output deadline=$((SECONDS + (failures ? 20 : 120))) # one failure often causes further failures
  shift
  while output=$("$@" 2>&1); ! grep -Eq -- "$pattern" <<< "$output" && [ $SECONDS -lt $deadline ]; do sleep 0.25; done
  echo "$output"
}

# compare EXPECTED FILTER COMMAND...: applies a jq filter to the command's output, and prints "same" if the result is that JSON value.
compare() {
  local expected=$1 filter=$2 errors=$logs/errors-$node.txt output actual
  shift 2
  output=$("$@" 2> "$errors")
  actual=$(jq -c "$filter" <<< "$output" 2> /dev/null) && [ -n "$actual" ] || { echo "no result from: $output $(< "$errors")"; return; }
  if jq -en --argjson actual "$actual" --argjson expected "$expected" '$actual == $expected' > /dev/null 2>&1; then
    echo same
  else
    echo "$actual instead of $(jq -c . <<< "$expected"), from: $output"
  fi
}

# is NAME EXPECTED FILTER COMMAND...: one check. `becomes` is the same, but repeats the command until it gives that value.
is() { feature "$store: $1" '^same $' compare "${@:2}"; }
becomes() { feature "$store: $1" '^same $' until_is '^same$' compare "${@:2}"; }

# run_checks 'NAME...': runs those scripts of the folder `checks`. Each script needs the data that the earlier scripts have left.
run_checks() {
  local script
  for script in $1; do . "$here/checks/$script.sh"; done
  return 0
}

# check_both 'SQLITE_SCRIPTS' ['POSTGRESQL_SCRIPTS']: checks both stores at the same time. The lines for PostgreSQL are printed last.
check_both() {
  local postgres_checks
  store=PostgreSQL node=2 run_checks "${2:-$1}" > "$logs/PostgreSQL.txt" &
  postgres_checks=$!
  store=SQLite node=1 run_checks "$1"
  wait $postgres_checks || echo 'FAILED  PostgreSQL: the checks have ended early' >> "$logs/PostgreSQL.txt"
  cat "$logs/PostgreSQL.txt"
}

# in_each_store COMMAND...: runs the command for SQLite as node 1, and for PostgreSQL as node 2.
in_each_store() {
  store=SQLite node=1 "$@"
  store=PostgreSQL node=2 "$@"
}

## Stores

# database: starts a PostgreSQL server that listens on a socket in the folder $pg. Its user is `bank`, as in the fixtures of 0.9.0.
database() {
  local tools as_postgres=()
  tools=$(find /usr/lib/postgresql/*/bin -maxdepth 0 2> /dev/null | sort -V | tail -n 1)
  [ -n "$tools" ] || { echo "FAILED  PostgreSQL's server is not installed"; exit 1; }
  PATH=$tools:$PATH
  pg=$(mktemp -d -t mesh-stored-pg.XXXXXX)
  if [ "$(id -u)" = 0 ]; then # PostgreSQL refuses to run as root
    as_postgres=(setpriv --reuid=postgres --regid=postgres --clear-groups)
    chown postgres "$pg"
  fi
  (cd "$pg" && "${as_postgres[@]}" initdb --auth=trust --username=bank --encoding=UTF8 --locale=C --no-sync data > "$logs/postgres.log")
  (cd "$pg" && exec "${as_postgres[@]}" postgres -D data -k "$pg" -c listen_addresses= -c fsync=off >> "$logs/postgres.log" 2>&1) &
  server=$!
  until_is accepting pg_isready -h "$pg" > /dev/null
}

restore_sqlite() {
  if [ -f "$here/fixtures/state.db" ]; then
    cp --no-preserve=mode "$here/fixtures/state.db" "$data/SQLite/"
  else
    sqlite3 -bail "$data/SQLite/state.db" < "$here/fixtures/sqlite.sql"
  fi
}

# restore: loads the fixtures into both stores.
restore() {
  database
  { createdb -h "$pg" -U bank "$application" && psql -h "$pg" -U bank -q -v ON_ERROR_STOP=1 -f "$here/fixtures/postgres.sql" "$application" &&
    restore_sqlite; } > "$logs/restore.log" 2>&1 || { echo "FAILED  the fixtures cannot be restored: $(tail -n 3 "$logs/restore.log")"; exit 1; }
}

connection() { echo "Host=$pg;Database=$application;Username=bank"; }

# sql QUERY: prints the rows as an array of strings.
sql() {
  if [ "$store" != PostgreSQL ]; then
    sqlite3 -cmd '.timeout 30000' "$data/$store/state.db" "$1"
  else
    psql -h "$pg" -U bank -At -c "$1" "$application"
  fi | jq -Rn '[inputs]'
}

## Nodes

# port NODE OFFSET: the offset is 0 for HTTP, 3 for the control plane, 4 for the data plane, and 5 for pbm.
port() { echo $((first_port + 10 * $1 + $2)); }
url() { echo "http://$host:$(port "$1" 0)"; }

# start NODE APPLICATION [VARIABLE=VALUE...]: starts the garage, or an application of the host. ASP.NET Core keeps a key in HOME.
start() {
  local number=$1 folder=$bin/StoredData.Host/release command
  command=("$folder/StoredData.Host.dll" "$2")
  [ "$2" != garage ] || { folder=$bin/Garage/release && command=("$folder/Garage.dll"); }
  env MESH_NODE_NAME="$application$number" MESH_PORT="$(port "$number" 3)" MESH_DATA_PORT="$(port "$number" 4)" \
    MESH_PBM_PORT="$(port "$number" 5)" MESH_NODE_DIRECTORY="$work/voters$number" DOTNET_CONTENTROOT="$folder" HOME="$data" "${@:3}" \
    dotnet "${command[@]}" --urls "$(url "$number")" >> "$logs/$number.log" 2>&1 < /dev/null &
  nodes[$number]=$!
}

# start_node [VARIABLE=VALUE...]: starts the node on its store. On PostgreSQL, the node is a replica. Any other store is an SQLite file.
start_node() {
  local setting=MESH_STATE_DIRECTORY=$data/$store
  [ "$store" != PostgreSQL ] || setting=ConnectionStrings__$application=$(connection)
  start "$node" "$application" "$setting" MESH_NODE_NAME=new MESH_CLUSTER_NAME="$application" Journal="$data/$store/journal" "$@"
}

# wait_for_node: no further check can pass without the node, so a failure ends the script.
wait_for_node() {
  local before=$failures
  feature "$store: the node starts" '200 OK' until_is '200 OK' get "$(url "$node")/mesh/health/ready"
  [ "$failures" = "$before" ] || exit 1
}

# stop NODE...: stops those nodes gracefully, and kills a node that has not stopped after two minutes.
stop() {
  local number deadline=$((SECONDS + 120))
  for number; do kill "${nodes[$number]}"; done
  for number; do
    while kill -0 "${nodes[$number]}" 2> /dev/null && [ $SECONDS -lt $deadline ]; do sleep 0.25; done
    kill -9 "${nodes[$number]}" 2> /dev/null
    wait "${nodes[$number]}"
    unset "nodes[$number]"
  done
}

clean_up() {
  kill -9 "${nodes[@]}"
  [ -z "$pg" ] || kill -INT "$server"
  wait
  [ -z "$pg" ] || rm -rf "$pg"
} 2> /dev/null
trap clean_up EXIT

## Requests

get() { curl -s -i -m 25 "$@"; }
pbm() { "$bin/Mesh.Pbm/release/pbm" "$@"; }
mesh() { pbm "$host:$(port "${node:-1}" 5)" "$@"; }
background() { mesh --json background "$@"; }

# http PATH [OPTION...]: sends a request as the user anna, and prints the body.
http() { curl -s -m 60 -H 'Authorization: Bearer anna' "$(url "$node")$1" "${@:2}"; }

# call SERVICE KEY METHOD [ARGUMENTS [OPTION...]]
call() { http "/api/v1/services/$1/$2/$3" -d "${4:-{\}}" "${@:5}"; }

# desk ROUTE [OPTION...]: posts to one of the application's own routes.
desk() { http "/desk/$1" -X POST "${@:2}"; }

# each SERVICE METHOD KEY...: calls each key, and prints the results as an array.
each() {
  local key
  for key in "${@:3}"; do call "$1" "$key" "$2"; done | jq -s .
}

# outcome COMMAND...: makes a request with `http` or `call`, and prints its problem details, with the status code as `http`.
outcome() { "$@" -w '\n%{http_code}' | jq -sc '(map(objects)[0] // {}) + {http: last}'; }

# find_jobs ID...: prints the state and the attempts of each job.
find_jobs() {
  local id
  for id; do http "/desk/job?id=$id" -w '\n'; done | jq -Rn '[inputs]'
}

# parked [ARGUMENT...]: prints the key and the method of each parked message that pbm selects.
parked() { mesh --json state parked "$@" | jq -s 'map("\(.key) \(.method)") | sort'; }

# journal ACTION: prints the journal's entries of that action.
journal() { jq -s --arg action "$1" 'map(select(.action == $action))' "$data/$store/journal"; }

# replay: replays the workflow instances of the stored export, without a node.
replay() { dotnet "$bin/StoredData.Host/release/StoredData.Host.dll" "$application" replay "$here/fixtures/export.jsonl"; }

# Filters for a workflow's status: what the instance waits for, and how it has ended.
waits='[.phase, (.open[] | "\(.kind) \(.name)")]'
ending='[.phase, .error.code // .result]'
