# What a node does by itself with the work that ../store.sh has stored. Each check needs the data that the earlier checks have left.
continued='["caller-running", "caller-successor", "event-queued SealedArrival", "event-running", "job-new", "job-newest", "job-overdue",
  "message-behind", "message-new", "message-overdue", "message-queued", "message-routed", "message-running", "parent-running", "parent-successor",
  "reminder-overdue", "run-running", "voyage-blocked", "voyage-overslept", "voyage-slot-queued", "voyage-slot-running", "voyage-step-queued",
  "voyage-step-running"]'

becomes 'interrupted, queued, overdue and blocked instances end' '["Completed"]' unique \
  phases step-running step-queued slot-running slot-queued overslept blocked
becomes 'only paused, scheduled, retrying and failed rows remain' '[
  "berth event-failed message failed", "berth event-retrying message retrying",
  "berth message-crashed message failed", "berth message-failed message failed", "berth message-parent message scheduled",
  "berth message-refused message failed", "berth message-retrying message retrying", "berth message-scheduled message scheduled",
  "berth reminder-failed message failed",
  "crane job-failed job failed", "crane job-replaced job scheduled", "crane job-retrying job retrying", "crane job-scheduled job scheduled",
  "crane run-failed job failed", "crane run-retrying job retrying",
  "tug calling message queued", "tug job-paused job queued", "tug message-paused message queued", "tug message-suspect message queued",
  "tug run-paused job queued", "voyage scheduled message scheduled"]' . rows
becomes 'new, queued, overdue and interrupted work has run once, and no other work has run' \
  "$continued" . journal
is 'waiting instances still wait' '["Running"]' unique phases waiting sleeping parent child calling canceling step-retrying
is 'ended instances keep their phases' '["Completed", "Failed", "Cancelled", "Terminated"]' . phases completed refused canceled terminated
becomes 'after keep-for, only the instances that a retry can continue remain' '["NotStarted", "Failed", "Terminated"]' . \
  phases expired step-failed timed-out
