# The additions of 1.9.0 to the test kit.
is 'the test kit reads a configuration, has a route, and cancels a job' \
  '{"entries": 1, "queueLimit": 77, "isFound": true, "state": "Canceled"}' . http /desk/test-kit -m 300
