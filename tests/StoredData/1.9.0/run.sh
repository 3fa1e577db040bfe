#!/usr/bin/env bash
# Checks that the garage, a whole program for release 1.9.0, works on the data that 1.9.0 has stored.
application=garage first_port=36700
. "$(dirname "$0")/../functions.sh"

# journal ACTION: prints the sorted entries of that action.
journal() { http /desk/journal | jq --arg action "$1 " 'map(select(startswith($action)) | ltrimstr($action)) | sort'; }

# insist COMMAND...: repeats a request of `http` or `call` until it succeeds. Its request ID makes it take effect once.
insist() { until_is '^20[04]$' "$@" -H "Mesh-Request-Id: $RANDOM-$RANDOM" -o /dev/null -w '%{http_code}' > /dev/null; }

restore
in_each_store start_node Site=new
in_each_store wait_for_node
check_both 'stored live'
store=SQLite node=1 run_checks test-kit

# The second replica starts last, because the checks above read the journal of one process.
store=PostgreSQL node=3 start_node Site=second MESH_NODE_NAME=second
store=PostgreSQL node=3 wait_for_node
store=PostgreSQL node=2 run_checks reads
