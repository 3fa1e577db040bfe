using Mesh.Keys;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.Tests.Simulation.Bank;
using Mesh.Tests.Support;

namespace Mesh.Tests.Simulation.Takeover;

/// <summary>The accounts that one process serves. Their state is in a store that all processes share.</summary>
internal sealed class SimAccounts
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly SimProcess _process;
    private readonly KeyedHost _host;
    private readonly KeyHolders _holders;
    private Task _stopped = Task.CompletedTask; // of all keys that were to stop so far

    public SimAccounts(SimProcess process, StoreServer server, SeededRandom random)
    {
        _process = process;
        _host = process.Runtime.Services.All.OfType<KeyedHost>().Single();
        var settings = new KeySettings(BankNode.MaxPayloadBytes) { TrustsLease = !process.Runtime.Options.Node.IsReplica };
        var store = new TestKeys(new PostgresStoreProvider(""), process.Runtime.Node, settings, () => process.Runtime.View);
        var options = new StoreOptions { Clock = process.Clock, Resumption = TaskCreationOptions.None, NewClaim = random.NextInt64 };
        store.Connection.Use(StateStore.OpenAsync(server.Connect(process), options, CancellationToken.None).GetAwaiter().GetResult()); // completes at once
        _host.Owner = _holders = new KeyHolders(
            _host, key => store.Handlers.Create<Account>(BankNode.Accounts.Typed!, isDurable: true, key, new ServedKey(_host, key)));
        Commits = store.Get<StoreHealth>().Commits;
        process.Schedule(Interval, Look);
    }

    public CommitCounts Commits { get; }

    private KeyOwnershipGuard Keys => _host.Strict!;

    /// <summary>Does what <see cref="KeyedServiceActor"/> does when membership changes.</summary>
    public void OnView(MeshView view)
    {
        var before = Keys.Rings;
        Keys.ApplyView(view);
        if (Keys.Rings is var rings && rings != before)
        {
            _stopped = StopMovedAsync(rings, _stopped);
        }
    }

    /// <remarks>
    /// Each call awaits the previous call, so that no task is awaited twice. The runtime resumes a task's second awaiter on the thread pool,
    /// which is outside the simulation.
    /// </remarks>
    private async Task StopMovedAsync(int rings, Task previous)
    {
        var moved = _host.Activations.Where(key => Keys.OwnershipAt(key.Value.Position) == KeyOwnership.NotOwner).Select(key => key.Key).ToArray();
        await Task.WhenAll([previous, .. moved.Select(_holders.StopAsync)]);
        Keys.ReportWorkStopped(rings);
    }

    private void Look()
    {
        _process.Schedule(Interval, Look);
        Keys.CheckExpiredLeases();
    }
}
