# What the site `new` does with the work that ../store.sh has stored. Each check needs the data that the earlier checks have left.
becomes 'FindJobAsync reads the records of ended jobs' '["Succeeded 1", "Canceled 0", "Discarded 2"]' . find_jobs succeeded canceled discarded
becomes 'FindJobAsync reads queued, delayed and failed jobs' '["Queued 0", "Scheduled 0", "Failed 2"]' . find_jobs chosen distant failed
becomes 'schedules show their last runs, with the prefixes of their keys' \
  '["mesh:no-tenant 2020 Succeeded", "north 2020 Succeeded", "north 2021 Succeeded"]' sort http /desk/runs
becomes 'pbm background job shows a stored error' '["failed", true]' '[.state, (.error.summary | contains("IOException"))]' background job oven north/failed

desk 'enqueue?id=chosen&item=duplicate'
{ background resume oven && background resume shelf && background retry oven && background cancel oven north/distant; } > /dev/null
becomes 'stored jobs end, also after a retry and after pbm background cancel' \
  '["Succeeded", "Succeeded", "Succeeded", "Succeeded", "Canceled", "Canceled"]' 'map(split(" ")[0])' \
  find_jobs chosen overdue leased failed withdrawn distant
becomes 'no job or message remains' 0 '[.summaries[] | select(.name == "oven" or .name == "shelf") | .counts[].value] | add // 0' background status
becomes 'each job has run once, and a stored job has given way to a newer job' '["duplicate", "failed", "follow-up", "generated", "leased", "overdue"]' . journal bake
becomes 'a stored deletion cancels the delayed message of its key' '["kept"]' . journal fill
becomes "failure handlers see an earlier crash, and a reminder's due time" '["crashed Crashed 0", "reminded Failed 2020"]' . journal handle

ring rye && ring wheat && ring sticky
becomes 'nested races replay with the results of their losers' '["chilled rye", "kneaded wheat"]' 'map(.result)' each batch status rye wheat
becomes 'a race that a step has delayed ends' '"Completed"' .phase call batch sticky status
becomes 'a canceled parent ends' '"Cancelled"' .phase call order spelt status
is 'its withdrawn child has not begun' '[]' 'map(select(. == "spelt"))' journal knead

desk 'enqueue?id=endless'
becomes 'a new job runs' true 'any(. == "endless")' journal bake
desk 'interrupt?id=north/endless' > /dev/null
becomes 'CancelJobAsync ends that job' '["Canceled 1"]' . find_jobs endless
