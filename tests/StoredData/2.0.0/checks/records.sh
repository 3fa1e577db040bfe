# The records of ended jobs, which an export lacks.
is 'FindJobAsync reads records and waiting jobs' '["Succeeded 1", "Canceled 0", "Discarded 2", "Scheduled 0", "Retrying 0", "Failed 2"]' . \
  find_jobs job-succeeded job-canceled job-discarded job-scheduled job-retrying job-failed
is 'the record of a replaced job remains' true 'any(. == "job-replaced replaced")' records
is 'schedules show their last runs' \
  '["run-failed Failed", "run-paused Queued", "run-retrying Retrying", "run-running Succeeded", "run-succeeded Succeeded"]' sort http /desk/runs
