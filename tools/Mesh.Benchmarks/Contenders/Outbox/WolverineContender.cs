using System.Diagnostics;
using System.Reflection;
using System.Runtime.Loader;
using Mesh.Benchmarks.Contenders.Postgres;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Wolverine's EF Core outbox with a durable local queue, from the project <c>Mesh.Benchmarks.Wolverine</c>.</summary>
/// <param name="name">The contender's name.</param>
/// <param name="mode">The transaction mode in which the handler stores a row; null for an empty handler.</param>
/// <param name="hasDefaults">Whether the queue, the durability mode and the connections have their default settings.</param>
/// <param name="endsBeforeCommit">Whether a request ends when the handler has added its row, as it does with a key's state.</param>
internal sealed class WolverineContender(string name, string? mode, bool hasDefaults = false, bool endsBeforeCommit = false) : IContender
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "wolverine");

    private delegate Task<(Func<ValueTask> Send, Func<Task> Stop)> StartApp(
        string connectionString, string? mode, bool hasDefaults, bool endsBeforeCommit, TimeSpan timeout);

    internal static WolverineContender Outbox { get; } = new("wolverine", mode: null);

    /// <summary>Wolverine's default: the handler's row and the end of its message are one transaction, as in Mesh.</summary>
    internal static WolverineContender Rows { get; } = new("wolverine-rows", "Eager");

    /// <summary>The handler's row is committed by itself, so a crash can store it twice.</summary>
    internal static WolverineContender LightweightRows { get; } = new("wolverine-rows-lightweight", "Lightweight");

    internal static WolverineContender DefaultOutbox { get; } = new("wolverine-default", mode: null, hasDefaults: true);

    internal static WolverineContender State { get; } = new("wolverine-state", "Eager", endsBeforeCommit: true);

    internal static WolverineContender DefaultState { get; } = new("wolverine-state-default", "Eager", hasDefaults: true, endsBeforeCommit: true);

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public string Description =>
        $"Wolverine {GetVersion("Wolverine")} on Npgsql {GetVersion("Npgsql")}, IDbContextOutbox with envelopes mapped in the DbContext, "
        + "a durable local queue with "
        + (hasDefaults ? "default settings, Balanced mode" : $"{OrdersDb.MaxConnections} parallel messages, Solo mode, prepared statements")
        + ", a precompiled handler, no telemetry, pooled contexts"
        + (mode is null ? "" : $"; the handler inserts a row in the transaction mode {mode}")
        + (endsBeforeCommit ? "; a request ends before that commit" : "");

    /// <inheritdoc/>
    public IDisposable Prepare(ContenderPlace place) => new ClusterDatabase(place, OrdersDb.Tables);

    /// <inheritdoc/>
    public async Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        var path = Path.Combine(Folder, "Mesh.Benchmarks.Wolverine.dll");
        var start = new OwnDependencies(new(path)).LoadFromAssemblyPath(path)
            .GetType("Mesh.Benchmarks.Wolverine.WolverineApp", throwOnError: true)!.GetMethod("StartAsync")!.CreateDelegate<StartApp>();
        var database = ClusterDatabase.ConnectionTo(place);
        var (send, stop) = await start(hasDefaults ? database : OrdersDb.Tune(database), mode, hasDefaults, endsBeforeCommit, place.Timeout)
            .WaitAsync(cancellation);
        return new WolverineNode(send, stop);
    }

    private static string GetVersion(string assembly) =>
        FileVersionInfo.GetVersionInfo(Path.Combine(Folder, $"{assembly}.dll")).ProductVersion!.Split('+')[0];

    private sealed class OwnDependencies(AssemblyDependencyResolver resolver) : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            resolver.ResolveAssemblyToPath(assemblyName) is { } path ? LoadFromAssemblyPath(path) : null;
    }

    /// <summary>Wolverine's queue does not use the keys.</summary>
    private sealed class WolverineNode(Func<ValueTask> send, Func<Task> stop) : IContenderNode
    {
        public Task ReadyAsync(CancellationToken cancellation) => Task.CompletedTask;

        public async ValueTask<bool> EchoAsync(string key, byte[] payload)
        {
            await send();
            return true;
        }

        public ValueTask DisposeAsync() => new(stop());
    }
}
