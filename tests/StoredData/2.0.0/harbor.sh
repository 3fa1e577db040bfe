# What run.sh and store.sh share.
application=harbor first_port=36800
. "$(dirname "$0")/../functions.sh"

# journal: prints the sorted names of the work that has begun.
journal() { jq -s 'map(.key) | sort' "$data/$store/journal"; }

# rows [CONDITION]: prints the service, the key, the kind and the state of the rows of mesh_message. The key of a run loses its due time.
rows() { sql "select service, key, kind, state from mesh_message where ${1:-true}" | jq 'map(gsub("/[^|]*"; "") | gsub("\\|"; " ")) | sort'; }

# records: prints the key and the state of each record of an ended job.
records() { sql 'select key, state from mesh_job_end' | jq 'map(gsub("/[^|]*"; "") | gsub("\\|"; " ")) | sort'; }

# phases KEY...: prints the phase of each voyage. One process sends all requests.
phases() {
  local key urls=()
  for key; do urls+=("$(url "$node")/api/v1/services/voyage/$key/status"); done
  curl -s -m 60 "${urls[@]}" | jq -s 'map(.phase)'
}

# change ACTION NAME STATE [IDS]: changes the work of a service or a workflow in one state, as an operator does.
change() { desk "change?action=$1&name=$2&state=$3" -H 'Content-Type: application/json' -d "${4:-[]}" > /dev/null; }

# run_now NAME STATE: ends the delays of rows. It names their numbers, because a search does not look 100 years ahead.
run_now() {
  change RunNow "$1" "$2" "$(sql "select seq from mesh_message where service = '$1' and state = '${2,}'")"
}

# transfer OPTION FILE: exports or imports the SQLite file of the store, while no node runs.
transfer() { MESH_STATE_DIRECTORY=$data/$store dotnet "$bin/Mesh.Node/release/Mesh.Node.dll" "$@" >> "$logs/transfer.log" 2>&1; }
