#!/usr/bin/env bash
# Checks what release 2.0.0 has stored: messages, jobs, runs of schedules, events and workflow instances in every state.
. "$(dirname "$0")/harbor.sh"

# The store `Export` is a new SQLite file, into which Mesh.Node imports the export.
check_export() {
  trap 'kill -9 "${nodes[@]}" 2> /dev/null' EXIT
  mkdir "$data/Export" && touch "$data/Export/journal"
  feature 'Export: Mesh.Node imports the export' '^0 $' echo "$(transfer --state-import "$here/fixtures/export.jsonl"; echo $?)"
  start_node && wait_for_node && run_checks 'stored operator'
}

(store=Export node=3 check_export) > "$logs/Export.txt" &
export_checks=$!
restore
in_each_store start_node
in_each_store wait_for_node
check_both 'stored records operator'
wait $export_checks || echo 'FAILED  Export: the checks have ended early' >> "$logs/Export.txt"
cat "$logs/Export.txt"
