#!/usr/bin/env bash
# Checks what release 1.8.0 has stored: jobs as rows, records of ended jobs, runs of schedules, nested races and a withdrawn child.
application=bakery first_port=36600
. "$(dirname "$0")/../functions.sh"

ring() { call batch "$1" ring '{"bell":{}}'; }

# journal ACTION: prints the sorted keys of the journal's entries of that action.
journal() { jq -s --arg action "$1" 'map(select(.action == $action).key) | sort' "$data/$store/journal"; }

restore
in_each_store start_node
in_each_store wait_for_node
check_both stored
