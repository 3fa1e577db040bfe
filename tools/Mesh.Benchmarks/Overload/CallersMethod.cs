using System.Collections.Immutable;

namespace Mesh.Benchmarks.Overload;

/// <summary>A method of the <see cref="CallersServer"/>, and the number of keys over which its calls are spread.</summary>
internal sealed record CallersMethod(string Name, string Service, int Keys, int AwaitMilliseconds, int ComputeMilliseconds)
{
    internal static ImmutableArray<CallersMethod> All { get; } =
    [
        new("await-50", CallersServer.Stored, Keys: 1, AwaitMilliseconds: 50, ComputeMilliseconds: 0),
        new("await-700", CallersServer.Stored, Keys: 4, AwaitMilliseconds: 700, ComputeMilliseconds: 0), // one key gives too few replies to count
        new("compute", CallersServer.Stored, Keys: 300, AwaitMilliseconds: 0, ComputeMilliseconds: 50),
        new("compute-one-key", CallersServer.Stored, Keys: 1, AwaitMilliseconds: 0, ComputeMilliseconds: 50),
        new("compute-stateless", CallersServer.Stateless, Keys: 300, AwaitMilliseconds: 0, ComputeMilliseconds: 50),
        new("await-then-compute", CallersServer.Stored, Keys: 300, AwaitMilliseconds: 1, ComputeMilliseconds: 50),
        new("commit", CallersServer.SlowCommits, Keys: 1, AwaitMilliseconds: 0, ComputeMilliseconds: 0),
    ];

    /// <summary>Whether the method needs neither the processor nor the database for long, so that it can run beside others.</summary>
    internal bool OnlyAwaits => AwaitMilliseconds > 0 && ComputeMilliseconds == 0;

    /// <summary>Calls with and without a token have separate keys, so that both loads can run at the same time.</summary>
    internal string GetPath(int key, bool hasToken) =>
        $"/call/{Service}/{Name}-{hasToken}-{key}/{AwaitMilliseconds}/{ComputeMilliseconds}/{hasToken}";
}
