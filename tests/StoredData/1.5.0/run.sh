#!/usr/bin/env bash
# Checks what release 1.5.0 has stored: outbox rows, inbox IDs, parked messages, and workflows with views, requests, checkpoints and limits.
application=clinic first_port=36300
. "$(dirname "$0")/../functions.sh"

# Filters for a chart, and for a refusal.
notes='.notes | map("\(.kind) \(.text)") | sort'
refusal='[.http, .code]'

# refer send PATIENT DOCTOR id=MESSAGE_ID: sends a referral with SendAsync.
refer() { desk "$1?patient=$2&doctor=$3&$4"; }

# journal: prints the calls that have reached other systems, first the calls of release 1.5.0.
journal() { cat "$here/fixtures/$store.journal" "$data/$store/journal" | jq -s .; }

# prescribe PATIENT MILLIGRAMS [OPTION...]
prescribe() { call stay "$1" prescribe "{\"prescription\":{\"milligrams\":$2}}" "${@:3}"; }

# parked: prints the keys that have a parked message.
parked() { mesh --json state parked | jq -s 'map(.key) | sort'; }

# limit: prints the keys that hold a slot, and the keys that wait. The key of a child is shortened to its parent's key.
limit() { mesh --json workflows limits scanner | jq '[.holders, .waiters] | map(map(.key | split("/")[0]) | sort)'; }

# running_scans: prints the status of the scan a1, and of the child of the stay bob.
running_scans() {
  local child
  child=$(call stay bob status | jq -r '.open[0].target | ltrimstr("scan/") | @uri')
  { call scan a1 status && call scan "$child" status; } | jq -s .
}

# metric NAME [LABEL...]: prints the sum of the series that have those labels, or null if there is none.
metric() {
  http /mesh/metrics -H Authorization: | jq -Rn '[inputs | select(startswith($ARGS.positional[0] + "{"))
    | select([contains($ARGS.positional[1:][])] | all) | split("} ")[1] | split(" ")[0] | tonumber] | add' --args "$@"
}

restore

# The nodes first start as after a restore, with their reminders held. No lease and no ended instance can expire then.
in_each_store start_node MESH_STATE_HOLD_REMINDERS=on
in_each_store wait_for_node
check_both stored
stop 1 2

in_each_store start_node
in_each_store wait_for_node
check_both 'messages workflows queries export' 'messages workflows queries export outbox'
store=SQLite node=1 run_checks replay
