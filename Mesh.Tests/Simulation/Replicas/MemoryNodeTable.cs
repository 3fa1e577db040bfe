using Mesh.Storage;

namespace Mesh.Tests.Simulation.Replicas;

/// <summary>One node's connection to a node table in memory.</summary>
internal sealed class MemoryNodeTable(TimeProvider clock) : INodeTable
{
    private readonly MemoryNodeTable? _server;
    private OrderedDictionary<string, (NodeRow Row, long WrittenAt)> _rows = [];

    private MemoryNodeTable(TimeProvider clock, MemoryNodeTable server)
        : this(clock) => _server = server;

    /// <summary>Whether this connection fails. If the server is down, all its connections fail.</summary>
    public bool IsDown { get; set; }

    /// <summary>Whether a new row of this connection is older than the rows that were visible before it.</summary>
    public bool CommitsLate { get; set; }

    /// <summary>The number of writes over this connection.</summary>
    public int Writes { get; private set; }

    /// <summary>Called during each listing, so that a test can let time pass.</summary>
    public Action? OnList { get; set; }

    private MemoryNodeTable Server => IsDown || _server?.IsDown == true
        ? throw new DatabaseException(DatabaseFault.NotReached, "the database is down")
        : _server ?? this;

    /// <summary>Returns another connection to this table.</summary>
    public MemoryNodeTable Connect() => new(clock, this);

    /// <summary>Returns a separate table with the same rows.</summary>
    public MemoryNodeTable Copy() => new(clock) { _rows = new(_rows) };

    /// <summary>Replaces all rows with those of a copy.</summary>
    public void Restore(MemoryNodeTable backup) => _rows = new(backup._rows);

    public Task WriteAsync(NodeRow row)
    {
        if (CommitsLate && !Server._rows.ContainsKey(row.Id))
        {
            Server._rows.Insert(0, row.Id, default);
        }

        Server._rows[row.Id] = (row, clock.GetTimestamp());
        Writes++;
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<NodeRow>> ListAsync()
    {
        OnList?.Invoke();
        return Task.FromResult<IReadOnlyList<NodeRow>>([.. Server._rows.Values.Select(entry => entry.Row with { Age = clock.GetElapsedTime(entry.WrittenAt) })]);
    }

    public Task RemoveAsync(string id) => Task.FromResult(Server._rows.Remove(id));

    public async Task RemoveExpiredAsync()
    {
        foreach (var row in (await ListAsync()).Where(row => row.Age >= NodeRow.ExpiresAfter))
        {
            Server._rows.Remove(row.Id);
        }
    }
}
