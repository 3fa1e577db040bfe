#!/usr/bin/env bash
# Checks what release 0.9.0 has stored: keys in both stores, and the files of a node.
application=bank first_port=36000
. "$(dirname "$0")/../functions.sh"

twice() { mesh "$@" && mesh --json "$@"; }
code() { "$@"; echo "exit code $?"; }

old=$data/fixtures
cp -r --no-preserve=mode "$here/fixtures" "$old"
start 1 Bank.Web MESH_STATE_DIRECTORY="$old/sqlite"
store=SQLite node=1 wait_for_node
run_checks 'stored secured' # secured.sh restores PostgreSQL, and starts two more nodes
