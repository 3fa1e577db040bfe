# What the site `new` does with the work that ../store.sh has stored. Each check needs the data that the earlier checks have left.
declared='["0 6 1 6 *", "UTC", null, null]'
changed() { echo "[\"30 $1 1 7 *\", \"Europe/Berlin\", \"0 6 1 6 *\", \"UTC\"]"; }

becomes 'stored changes of schedules are in force' "[$(changed 7), $(changed 7)]" '[.sweep, .audit]' http /desk/schedules
desk 'reset?name=audit' && desk 'change?name=sweep&hour=9'
becomes 'ChangeScheduleAsync replaces a stored change, and ResetScheduleAsync removes one' "[$(changed 9), $declared]" '[.sweep, .audit]' http /desk/schedules

becomes 'FindJobAsync reads failed jobs' '["Failed", "Failed", "Failed"]' 'map(split(" ")[0])' find_jobs crashed retried failed
becomes 'a delayed message is still parked' '["parked remind"]' . parked bay
desk 'sync?id=failed&item=second' && desk 'remind?key=parked&text=second'
{ background resume workshop && background resume bay; } > /dev/null
for id in crashed retried; do background retry workshop --prefix $id > /dev/null; done
becomes 'stored jobs end' '["Succeeded", "Succeeded", "Succeeded"]' 'map(split(" ")[0])' find_jobs crashed retried failed
becomes "a job's record counts the attempts before an operator's retries" '["Succeeded 5"]' . find_jobs retried
desk 'open?gate=sync'
becomes 'no job or message remains' '[0]' '[[.summaries[] | select(.name == ("workshop", "bay", "paint")) | .counts[].value] | add]' background status
becomes 'retried jobs and two overlapping runs of a schedule have run once' '["crashed", "retried", "sweep", "sweep"]' . journal repair
becomes 'a new unique job has replaced a failed job' '["second"]' '. - ["slow", "next"]' journal sync
# A worker can take a crashed job before or after Mesh has read its successor, so the next two checks accept both orders.
becomes 'a crashed unique job or its successor has run' true 'any(. == "slow" or . == "next")' journal sync
becomes 'the successor of a job that has enqueued its own ID has run once' '["2"]' '. - ["1"]' journal poll
becomes 'a declined job has run with all its arguments' '["matte red"]' . journal paint
becomes 'a deletion has kept the later message, and a name has replaced a parked message' '["cleared after", "parked second"]' . journal remind
