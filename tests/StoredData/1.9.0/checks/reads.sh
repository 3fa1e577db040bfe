# Reads from rows, on the replicas 2 and 3. One of them owns the key, and the other reads the key's row.
on_both() { { node=2 "$@" && node=3 "$@"; } | jq -s .; }

becomes 'with the level, the replica that does not own a key reads its row' '[false, true]' \
  'map(.reads // "" | contains("from the key'"'"'s row")) | sort' on_both http '/desk/explain?service=logbook&key=van'
becomes 'both replicas read that key' '["5 wash fuel 7 5 wash fuel 7"]' 'select(length == 2) | unique' on_both call logbook van read
becomes 'with RowReads.On, each replica runs the read of a stored key' '["half at new", "half at second"]' . on_both call gauge van read
insist call gauge van set '{"level":"full"}'
is 'the next reads see a change' '["full", "full"]' 'map(split(" ")[0])' on_both call gauge van read
