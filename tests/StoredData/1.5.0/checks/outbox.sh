# The outbox rows that EF Core and ADO.NET have written. Only PostgreSQL has an outbox.
for way in ef:jon ado:joy; do
  patient=${way#*:} way=${way%:*}
  becomes "$way: the stored outbox rows are delivered" "$referred" "$notes" call chart "$patient" show
  becomes "$way: a stored outbox row starts a workflow" '["Running", "R"]' '[.phase, .view.ward]' call stay "$patient" status
done
