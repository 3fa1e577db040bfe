using System.Collections.Concurrent;
using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>Updates rows over connections that stay open.</summary>
/// <param name="connectionString">Where the rows are.</param>
/// <param name="isCaller">Whether this is the process that will be asked.</param>
internal sealed class UpdateNode(string connectionString, bool isCaller) : IContenderNode
{
    internal const int MaxConnections = 64; // a server accepts 100 by default

    private readonly ConcurrentBag<PreparedUpdate> _all = [];
    private readonly ConcurrentStack<PreparedUpdate> _free = new(); // the last one used is the next: few in flight need few
    private readonly SemaphoreSlim _places = new(MaxConnections);

    /// <inheritdoc/>
    public async Task ReadyAsync(CancellationToken cancellation)
    {
        if (isCaller)
        {
            await PreparedUpdate.InsertAsync(connectionString, Workload.Keys, cancellation);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> EchoAsync(string key, byte[] payload)
    {
        await _places.WaitAsync();
        if (!_free.TryPop(out var update))
        {
            update = await PreparedUpdate.OpenAsync(connectionString);
            _all.Add(update);
        }

        try
        {
            return await update.RunAsync(key);
        }
        finally
        {
            _free.Push(update);
            _places.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var update in _all)
        {
            await update.DisposeAsync();
        }

        _places.Dispose();
    }
}
