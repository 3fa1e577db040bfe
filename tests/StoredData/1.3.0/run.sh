#!/usr/bin/env bash
# Checks what release 1.3.0 has stored: collections, indexes, recurring reminders, request contexts and unfinished workflows.
application=depot first_port=36200
. "$(dirname "$0")/../functions.sh"

mine=22222222-0000-0000-0000-000000000002 fleet=ff000000-0000-0000-0000-000000000003 # suppliers

# A filter for how an order has ended.
end='[.phase, .error.code // (.result | [.cents, .isInsured, .parcel.labelledAt, .parcel.collectedAt, .parcel.signedBy])]'

# call SERVICE NAME METHOD [ARGUMENTS [OPTION...]]: calls the key acme/NAME.
call() { http "/api/v1/services/$1/acme%2F$2/$3" -d "${4:-{\}}" "${@:5}"; }

# journal SITE...: prints the calls that have reached the partners. The site `old` is release 1.3.0, and `north` is this node.
journal() {
  local site
  for site; do
    if [ "$site" = old ]; then cat "$here/fixtures/$store.journal"; else cat "$data/$store/journal"; fi
  done | jq -Rn '[inputs | split(" ") | {key: .[0], action: .[1], user: .[2], attempt: (.[3] | tonumber), id: .[4]}]'
}

# define NAME AISLE GRADE PRICE DEGREES SUPPLIER; AISLE is JSON.
define() { call stock "$1" define "{\"article\":{\"aisle\":$2,\"grade\":\"$3\",\"price\":$4,\"degrees\":$5,\"supplier\":\"$6\"}}"; }

# receive NAME PALLET BIN BEST_BEFORE TIME COUNT; PALLET is the first eight digits of its ID.
receive() {
  call stock "$1" receive "{\"delivery\":{\"pallet\":\"$2-0000-0000-0000-000000000000\",\"bin\":\"$3\",\"bestBefore\":\"$4\",\"at\":\"$5\",\"count\":$6}}"
}

# office METHOD [ARGUMENTS]: calls the head office, through the operators' gateway.
office() { http "/mesh/v1/services/office/head/$1" -d "${2:-{\}}" -H Authorization:; }

list_stored_keys() { stored_keys[node]=$(sql 'select service, key from mesh_state_view'); }

restore
in_each_store list_stored_keys # before a node can delete a key
in_each_store start_node
in_each_store wait_for_node
check_both 'background collections workflows queries export'
store=SQLite node=1 run_checks replay
