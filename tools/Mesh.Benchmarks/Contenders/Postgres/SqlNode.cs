using System.Collections.Concurrent;
using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>Reads or updates rows over connections that stay open.</summary>
/// <param name="connectionString">Where the rows are.</param>
/// <param name="isCaller">Whether this is the process that will be asked.</param>
/// <param name="reads">Whether a request reads its row, instead of updating it.</param>
internal sealed class SqlNode(string connectionString, bool isCaller, bool reads) : IContenderNode
{
    internal const int MaxConnections = 64; // a server accepts 100 by default

    private readonly ConcurrentBag<PreparedStatement> _all = [];
    private readonly ConcurrentStack<PreparedStatement> _free = new(); // the last one used is the next: few in flight need few
    private readonly SemaphoreSlim _places = new(MaxConnections);

    /// <inheritdoc/>
    public async Task ReadyAsync(CancellationToken cancellation)
    {
        if (isCaller)
        {
            await PreparedStatement.InsertAsync(connectionString, Workload.Keys, cancellation);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> EchoAsync(string key, byte[] payload)
    {
        await _places.WaitAsync();
        if (!_free.TryPop(out var statement))
        {
            statement = await PreparedStatement.OpenAsync(connectionString, reads);
            _all.Add(statement);
        }

        try
        {
            return await statement.RunAsync(key);
        }
        finally
        {
            _free.Push(statement);
            _places.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var statement in _all)
        {
            await statement.DisposeAsync();
        }

        _places.Dispose();
    }
}
