#!/usr/bin/env bash
# Checks what release 1.7.0 has stored: jobs, delayed messages, schedules, pauses, errors, races and waiters.
application=school first_port=36500
. "$(dirname "$0")/../functions.sh"

# items NAME STATE [ARGUMENT...]: prints the items that pbm lists, as an array.
items() { background show "$@" | jq -s 'map(select(.id))'; }

# work NAME: prints the items that IMeshBackground lists in any state.
work() { http "/desk/work?name=$1"; }

# all COMMAND...: prints the JSON of several commands as an array. Each command is one argument.
all() {
  local command
  for command; do $command; done | jq -s .
}

# noted FILTER: prints what the drill has noted outside the store, such as IDs and due times.
noted() { jq -cr "$1" "$here/fixtures/$store.json"; }

# register PUPIL [DEADLINE]
register() { call exam "$1" register "{\"input\":{\"deadline\":\"${2:-2999-12-24T18:00:00Z}\"},\"form\":{}}"; }

# hand_in PUPIL POINTS
hand_in() { call exam "$1" handIn "{\"paper\":{\"points\":$2}}"; }

# plan PUPIL NAME TEXT [IS_SOON]
plan() { call pupil "$1" plan "{\"name\":\"$2\",\"text\":\"$3\",\"isSoon\":${4:-false}}"; }

# Filters for a list of items: their states, and the letters in their arguments.
states='(map(.state) | sort)'
letters='(map(.arguments // "{}" | fromjson.letter // "unknown") | sort)'

restore
in_each_store start_node
in_each_store wait_for_node
check_both 'stored jobs workflows' 'stored jobs workflows tables'
