# A stored reference to a key, and the stored export of the order `unpaid`.
is 'a stored MeshRef' '{"service": "pager", "key": "acme/ben"}' '.watcher | {service, key}' call stock peas show
is 'pbm state import reads a stored export' '[1, 5]' '[.keys, .entries]' mesh --json state import "$here/fixtures/export.jsonl" --replace
call order unpaid pay '{"payment":{"cents":600}}' > /dev/null
becomes 'the imported instance continues' '["Completed", [600, false, "north", "north", null]]' "$end" call order unpaid wait
