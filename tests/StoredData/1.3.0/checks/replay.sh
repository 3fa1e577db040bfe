# The stored export, with the current code and with code that has dropped operations.
is 'WorkflowCheck reads a stored export' '{"replayed": 1, "blocked": 0, "careless": ["acme/unpaid"]}' . replay
