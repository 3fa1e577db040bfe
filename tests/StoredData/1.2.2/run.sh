#!/usr/bin/env bash
# Checks what release 1.2.2 has stored: topics, with 200 subscribers and an event that waits for its delivery.
application=news first_port=36100
. "$(dirname "$0")/../functions.sh"

# call SERVICE/KEY/METHOD [ARGUMENTS]
call() { get -X POST "$(url "$node")/mesh/v1/services/$1" -d "${2:-{\}}"; }

restore
store=SQLite node=1 start_node
start 2 news MESH_STATE_POSTGRES="$(connection)" # release 1.2.2 had no replicas
in_each_store wait_for_node
check_both stored
