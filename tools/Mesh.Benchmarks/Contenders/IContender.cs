using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Contenders;

/// <summary>A product that answers keyed requests with a cluster: Mesh, or one of its peers.</summary>
internal interface IContender
{
    /// <summary>Its name in commands and tables, for example <c>orleans</c>.</summary>
    string Name { get; }

    /// <summary>The product, its version and the measured settings, for the table.</summary>
    string Description { get; }

    /// <summary>Environment variables for its processes, in addition to those of this one.</summary>
    ImmutableDictionary<string, string?> Environment => ImmutableDictionary<string, string?>.Empty;

    /// <summary>
    /// Prepares what all processes of a cluster need before the first one starts. Called in the process that controls them.
    /// </summary>
    /// <returns>Removes it again when disposed; null if they need nothing.</returns>
    IDisposable? Prepare(ContenderPlace place) => null;

    /// <summary>Starts this process's part of the cluster.</summary>
    Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation);
}

/// <summary>This process's part of a contender's cluster. Thread-safe once it is ready.</summary>
internal interface IContenderNode : IAsyncDisposable
{
    /// <summary>Completes when all nodes see each other and requests for any key are answered.</summary>
    Task ReadyAsync(CancellationToken cancellation);

    /// <summary>Starts or stops the collection of metrics and traces.</summary>
    /// <exception cref="NotSupportedException">The contender does not support this.</exception>
    void SwitchTelemetry(bool isOn) => throw new NotSupportedException($"{GetType().Name} has no telemetry to switch.");

    /// <summary>Returns whether this node owns a key.</summary>
    /// <exception cref="NotSupportedException">The contender does not support this.</exception>
    Task<bool> OwnsAsync(string key) => throw new NotSupportedException($"{GetType().Name} does not know the owner of a key.");

    /// <summary>Sends a request to the key's owner, which returns the payload.</summary>
    /// <returns>Whether a reply came with the length of the payload. Exceptions of the contender may be thrown, and count as
    /// failed requests.</returns>
    ValueTask<bool> EchoAsync(string key, byte[] payload);

    /// <summary>
    /// Sends requests one after the other, as <see cref="EchoAsync"/> does. A contender that can check its replies without
    /// wrapping its own tasks passes those to the loop, which saves the wrapper's allocation.
    /// </summary>
    Task<LoopCount> LoopAsync(Loop loop) => loop.RunAsync(EchoAsync, static isAnswered => isAnswered);
}

/// <summary>The place of a process in a cluster.</summary>
/// <param name="Index">0 to <paramref name="Nodes"/> - 1 for nodes; <paramref name="Nodes"/> for an outside caller.</param>
/// <param name="Nodes">How many processes host keys.</param>
/// <param name="BasePort">The first port. The process with index i has the ten ports from this one + 10 × i on, on 127.0.0.1.</param>
/// <param name="Tuning">How failures are detected.</param>
/// <param name="Timeout">When a request without an answer counts as failed.</param>
internal sealed record ContenderPlace(int Index, int Nodes, int BasePort, Tuning Tuning, TimeSpan Timeout)
{
    /// <summary>Whether this process hosts keys; false for an outside caller.</summary>
    public bool HostsKeys => Index < Nodes;

    /// <summary>One of this process's ports.</summary>
    /// <param name="number">0 to 9.</param>
    public int Port(int number) => PortOf(Index, number);

    /// <summary>One of another process's ports.</summary>
    /// <param name="index">The index of that process.</param>
    /// <param name="number">0 to 9.</param>
    public int PortOf(int index, int number) => BasePort + (10 * index) + number;
}

/// <summary>How fast a contender detects failures.</summary>
internal enum Tuning
{
    /// <summary>With its default settings.</summary>
    Default,

    /// <summary>As fast as its documentation permits without false alarms on a calm machine.</summary>
    Fast,
}
