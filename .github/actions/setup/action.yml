name: Set up .NET
description: Installs Node.js and the SDK of global.json, and restores the cache of NuGet packages.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    - uses: actions/setup-dotnet@v5
      with:
        global-json-file: global.json
        cache: true
        cache-dependency-path: '**/packages.lock.json'
