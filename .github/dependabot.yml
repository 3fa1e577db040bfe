version: 2
updates:
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: weekly
    exclude-paths:
      - tests/StoredData/1.9.0/** # the garage changes only by the steps of the upgrade guide
    groups:
      akka:
        patterns: ['Akka*']
      microsoft:
        patterns: ['Microsoft.*', 'System.*']
      opentelemetry:
        patterns: ['OpenTelemetry*']
    ignore:
      - dependency-name: Microsoft.CodeAnalysis.CSharp # the analyzer must load in the oldest supported SDK

  - package-ecosystem: dotnet-sdk
    directory: /
    schedule:
      interval: monthly

  - package-ecosystem: npm
    directory: /tests/Mesh.FunctionalTests/Gateway/TypeScript
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
