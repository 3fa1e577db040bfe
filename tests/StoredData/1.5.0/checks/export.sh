# The stored export of the stay `ann`, and an operation ID that other systems may have stored.
is 'pbm state import reads an instance with open requests' 1 .keys mesh --json state import "$here/fixtures/export.jsonl" --replace
call stay ann approve '{"approval":{"isGiven":false}}'
becomes 'the imported instance answers its requests' 40 .milligrams http /api/v1/services/stay/ann/view
is 'IMeshOperation.Id is derived from a request ID as in 1.5.0' '"cfe4e7e86f0c13190a5b0a5d59856b60"' . \
  call chart any write '{"text":"hello"}' -H 'Mesh-Request-Id: note-1'
