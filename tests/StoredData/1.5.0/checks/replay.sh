# The stored export, with the current code.
is 'WorkflowCheck reads a stored export' '{"replayed": 1, "blocked": 0}' . replay
