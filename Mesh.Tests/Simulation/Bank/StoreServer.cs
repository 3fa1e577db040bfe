using Mesh.Storage;
using Mesh.Storage.Memory;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>The database server of a bank. It fails as such servers do.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Reliability", "CA1001", Justification = "A database in memory holds nothing to free.")]
internal sealed class StoreServer(World world, Safeguards safeguards)
{
    private readonly MemoryDatabase _database = new(safeguards);
    private readonly List<StoreConnection> _connections = [];
    private MemoryTables _synced = new(); // what a crash leaves: commits are synced, and all that came before them

    public Safeguards Safeguards => safeguards;

    public MemoryTables Tables => _database.Tables;

    public bool IsUp { get; private set; } = true;

    /// <summary>Changes when the server starts again: what was under way is lost then.</summary>
    public int Starts { get; private set; }

    /// <summary>How much longer each transaction takes.</summary>
    public TimeSpan Slowness { get; set; }

    /// <summary>Whether a process currently commits as a build without indexes would.</summary>
    public Func<WorldProcess, bool> LacksIndexes { get; set; } = _ => false;

    /// <summary>Called when a take behind a claim or commit has run, before its answer arrives.</summary>
    public Action<MailboxTake, IReadOnlyList<StoredMessage>> OnTakenAhead { get; set; } = (_, _) => { };

    /// <summary>The wrong results that queries have returned.</summary>
    public List<string> Violations { get; } = [];

    /// <summary>Connects a process.</summary>
    public StoreConnection Connect(WorldProcess process)
    {
        var connection = new StoreConnection(world, this, process);
        _connections.Add(connection);
        return connection;
    }

    /// <summary>Runs a transaction.</summary>
    public T Run<T>(Func<IStateDatabase, Task<T>> transaction, bool isSynced)
    {
        var run = transaction(_database);
        var result = run.IsCompleted ? run.GetAwaiter().GetResult() : throw new InvalidOperationException("A database in memory needs no time.");
        _synced = isSynced ? Tables : _synced;
        return result;
    }

    /// <summary>Stores what a commit has besides its state, if the guard that keeps both together is off.</summary>
    public bool RunRest(IEnumerable<KeyCommit> commits)
    {
        _database.Tables = commits.Aggregate(Tables, (tables, commit) => tables.CommitRest(commit, safeguards));
        return true;
    }

    /// <summary>Stores the entries and index values of commits, if the safeguard that stores them with the state is off.</summary>
    public bool StoreRows(IEnumerable<KeyCommit> commits)
    {
        _database.Tables = commits.Aggregate(Tables, (tables, commit) => tables.CommitRows(commit, safeguards));
        return true;
    }

    /// <summary>Lets so much time pass for the database that it removes all replies, except those that something keeps.</summary>
    public void RemoveOldReplies()
    {
        const int Periods = 3;
        for (var period = 0; period < Periods; period++)
        {
            _database.Tables = Tables.RemoveOldReplies(Tables.Period);
        }
    }

    /// <summary>Has parked messages tried again, as people do with <c>pbm state retry</c>, and returns whether there were any.</summary>
    public bool RetryParked()
    {
        var parked = Tables.AllMail.Where(one => one.Message.State == WorkState.Failed).ToArray();
        foreach (var item in parked)
        {
            _ = _database.UpdateAsync(item.Key, item.Message.Name, new(WorkState.Queued, Failures: 0, Crashes: 0, WorldTime.DateOf(world)));
        }

        return parked.Length > 0;
    }

    /// <summary>Lets the answers to a process wait for some time. What it has sent takes place.</summary>
    public void HoldAnswers(WorldProcess process, TimeSpan time) =>
        _connections.FindAll(connection => connection.Process == process).ForEach(connection => connection.AnswersFrom = world.Now + time);

    /// <summary>Delays each answer to a process.</summary>
    public void DelayAnswers(WorldProcess process, TimeSpan latency) =>
        _connections.FindAll(connection => connection.Process == process).ForEach(connection => connection.Latency = latency);

    /// <summary>Cuts all connections.</summary>
    public void Cut() => _connections.ForEach(connection => connection.Cut());

    /// <summary>Ends the server: what was not synced is lost.</summary>
    public void Crash() => RestartWith(_synced);

    /// <summary>Ends the server, and starts it with what it had at another time.</summary>
    public void RestartWith(MemoryTables tables)
    {
        IsUp = false;
        Starts++;
        Cut();
        _database.Tables = _synced = tables;
    }

    public void Start() => IsUp = true;
}

/// <summary>The date that all clocks agree on, more or less.</summary>
internal sealed class WorldTime(World world) : TimeProvider
{
    public static readonly DateTimeOffset Start = new(2027, 1, 2, 3, 4, 5, TimeSpan.Zero);

    public static DateTimeOffset DateOf(World world) => Start + world.Now;

    public override DateTimeOffset GetUtcNow() => DateOf(world);
}
