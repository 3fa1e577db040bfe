using System.Collections.Concurrent;
using Akka.Configuration;
using Mesh.Background;
using Mesh.FailureDetection;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>Two real replicas. One shuts down, or finds its thread pool starved because the test holds its probe back.</summary>
public sealed class StandAsideTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private const int Failover = 1608;
    private const int CrashSuspectsFound = 2385;

    private readonly Runs _runs = new();
    private readonly ConcurrentQueue<int> _eventIds = new();

    [MeshService("work")]
    public interface IWork
    {
        Task<int> Count();

        [ReadOnly]
        Task<int> Read();

        Task SendLongMessages(int count);

        Task RunLongMessage(CancellationToken cancellationToken = default);
    }

    [MeshService("session")]
    public interface ISession
    {
        Task Open(string work);
    }

    [PostgresFact]
    public async Task Call_OwnerStandsAsideAndReturns_RunsOnceOnCurrentState()
    {
        var (owner, other, key) = await StartAsync("calls", Safeguards.All);
        await using (owner)
        await using (other)
        {
            await GetWork(other, key).Count();
            var probe = await StandAsideAsync(owner, other, key);
            await GetWork(owner, key).Count();
            await ReturnAsync(owner, other, key, probe);
            await GetWork(other, key).Count();

            Assert.Equal([(owner.Name, 0), (other.Name, 1), (owner.Name, 2)], _runs.All);
        }
    }

    [PostgresTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Call_RunsWhenItsKeyMoves_EndsWhereItBegan(bool beginsOnOwner)
    {
        var (owner, other, key) = await StartAsync(beginsOnOwner ? "on_owner" : "on_stand_in", Safeguards.All);
        await using (owner)
        await using (other)
        {
            var held = beginsOnOwner ? null : await StandAsideAsync(owner, other, key);
            var running = GetWork(other, key).RunLongMessage();
            await Eventually.Async(() => !_runs.All.IsEmpty, () => "The call has not begun.", Patience);
            await (held is null ? StandAsideAsync(owner, other, key) : ReturnAsync(owner, other, key, held));

            var next = GetWork(other, key).Count();
            Assert.Equal(0, await GetWork(other, key).Read());
            await Eventually.Async(() => other.Runtime.Router.Waiting > 0, () => "The next call does not wait.", Patience);
            _runs.MayEnd.SetResult();
            await Task.WhenAll(running, next);

            Assert.Equal(beginsOnOwner ? [(owner.Name, 0), (other.Name, 1)] : [(other.Name, 0), (owner.Name, 1)], _runs.All);
        }
    }

    [PostgresFact]
    public async Task Drain_OneKeyIsBusy_OtherKeysMoveAtOnce()
    {
        var (owner, other, busyKey) = await StartAsync("drain", Safeguards.All);
        await using (owner)
        await using (other)
        {
            var idleKey = FindKey(owner, except: busyKey);
            await GetWork(other, idleKey).Count();
            var running = GetWork(other, busyKey).RunLongMessage();
            await Eventually.Async(() => _runs.All.Count == 2, () => "The call has not begun.", Patience);

            var drain = owner.Runtime.ManagedNode.Drain.RunAsync("a test stops it");
            await WaitForRouteAsync(other, idleKey, other);
            var next = GetWork(other, busyKey).Count();
            await GetWork(owner, idleKey).Count();
            Assert.False(drain.IsCompleted);

            // A sweep on the stand-in would delete the row of the busy key, which has no state yet.
            Assert.False(other.Runtime.Services.Keyed.Single(host => host.Definition.Name == "work").IsOnlyServerOf(busyKey));
            Assert.Contains("it is shutting down", other.State.Explain("work", idleKey)!.Rule, StringComparison.Ordinal);
            _runs.MayEnd.SetResult();
            await Task.WhenAll(running, next, drain);

            Assert.Equal([(owner.Name, 0), (owner.Name, 0), (other.Name, 1), (other.Name, 1)], _runs.All);
            Assert.DoesNotContain(Failover, _eventIds);
        }
    }

    [PostgresFact]
    public async Task Drain_MoreHooksThanAStatusListsCallOneKey_EachCallSucceeds()
    {
        var (owner, other, key) = await StartAsync("hooks", Safeguards.All);
        await using (owner)
        await using (other)
        {
            var mesh = owner.Services.GetRequiredService<IMesh>();
            var sessions = Enumerable.Range(0, 100_000).Select(number => $"{number}")
                .Where(session => owner.State.Explain("session", session)!.Owner == owner.Name)
                .Take(ReplicaStatus.MaxHeldKeys + 20);
            foreach (var some in sessions.Chunk(100))
            {
                await Task.WhenAll(some.Select(session => mesh.Get<ISession>(session).Open(key)));
            }

            await owner.Runtime.ManagedNode.Drain.RunAsync("a test stops it");

            Assert.Equal(ReplicaStatus.MaxHeldKeys + 20, await GetWork(other, key).Read());
        }
    }

    [PostgresFact]
    public async Task Message_RunsWhenItsOwnerStandsAside_FinishesThere() =>
        Assert.Equal(1, await CountRunsAsync("aside", Safeguards.All, beginsOnOwner: true));

    [PostgresFact]
    public async Task Message_RunsOnTheStandInWhenItsOwnerReturns_FinishesThere() =>
        Assert.Equal(1, await CountRunsAsync("back", Safeguards.All, beginsOnOwner: false));

    [PostgresFact]
    public async Task Message_WithoutTheSafeguard_RunsAgain() =>
        Assert.True(await CountRunsAsync("unguarded", Safeguards.All.Without(Safeguard.RunningWorkStays), beginsOnOwner: true) > 1);

    [PostgresFact]
    public async Task Messages_TakenBeforeTheOwnerStandsAside_AreNoCrashSuspects()
    {
        var (owner, other, key) = await StartAsync("taken", Safeguards.All);
        await using (owner)
        await using (other)
        {
            await GetWork(other, key).SendLongMessages(count: 3);
            await Eventually.Async(() => !_runs.All.IsEmpty, () => "The message has not begun.", Patience);
            await StandAsideAsync(owner, other, key);
            _runs.MayEnd.SetResult();
            await Eventually.Async(() => _runs.All.Count == 3, () => "The other messages have not run.", Patience);

            Assert.Equal([(owner.Name, 0), (other.Name, 1), (other.Name, 2)], _runs.All);
            Assert.DoesNotContain(CrashSuspectsFound, _eventIds);
        }
    }

    private static IWork GetWork(TestNode node, string key) => node.Services.GetRequiredService<IMesh>().Get<IWork>(key);

    private static string FindKey(TestNode owner, string? except = null) =>
        Enumerable.Range(0, 1_000).Select(number => $"{number}").First(key => key != except && owner.State.Explain("work", key)!.Owner == owner.Name);

    private static async Task<IThreadPoolWorkItem> StandAsideAsync(TestNode owner, TestNode other, string key)
    {
        var held = new TaskCompletionSource<IThreadPoolWorkItem>(TaskCreationOptions.RunContinuationsAsynchronously);
        owner.Runtime.PoolWatch.QueueProbe = held.SetResult;
        await WaitForRouteAsync(other, key, other);
        return await held.Task;
    }

    private static async Task ReturnAsync(TestNode owner, TestNode other, string key, IThreadPoolWorkItem held)
    {
        owner.Runtime.PoolWatch.QueueProbe = probe => probe.Execute();
        held.Execute();
        await WaitForRouteAsync(other, key, owner);
        await Eventually.Async(() => !owner.Runtime.Plane.StandAside.HasJustReturned, () => "The owner still waits for reports.", Patience);
    }

    private static Task WaitForRouteAsync(TestNode from, string key, TestNode to) =>
        Eventually.Async(() => from.State.Explain("work", key)!.Chosen == to.Name, () => from.State.Explain("work", key)!.Rule, Patience);

    /// <summary>Moves a key while its message runs, wakes the key as the sweep does, and returns how often the message has begun.</summary>
    private async Task<int> CountRunsAsync(string schema, Safeguards safeguards, bool beginsOnOwner)
    {
        var (owner, other, key) = await StartAsync(schema, safeguards);
        await using (owner)
        await using (other)
        {
            var held = beginsOnOwner ? null : await StandAsideAsync(owner, other, key);
            await GetWork(other, key).SendLongMessages(count: 1);
            await Eventually.Async(() => !_runs.All.IsEmpty, () => "The message has not begun.", Patience);
            await (held is null ? StandAsideAsync(owner, other, key) : ReturnAsync(owner, other, key, held));

            var options = new RequestOptions { IsSystemRequest = true, IsReadOnly = true };
            var wake = other.Runtime.Router.SendAsync("work", key, KeyCalls.Mail, options, default).AsTask();
            await Eventually.Async(
                () => safeguards.IsOn(Safeguard.RunningWorkStays) ? wake.IsCompleted : _runs.All.Count > 1, () => "The key is not awake.", Patience);
            _runs.MayEnd.SetResult();
            Assert.Equal(Outcome.Replied, (await wake).Outcome);

            await using var source = NpgsqlDataSource.Create(postgres.ConnectionTo(schema));
            await using var messages = source.CreateCommand("select count(*) from mesh_message");
            await Eventually.Async(async () => await messages.ExecuteScalarAsync() is 0L, () => "The message is not committed.", Patience);
            return _runs.All.Count;
        }
    }

    private async Task<(TestNode Owner, TestNode Other, string Key)> StartAsync(string schema, Safeguards safeguards)
    {
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionTo("public"));
        await using var command = source.CreateCommand($"create schema {schema}");
        await command.ExecuteNonQueryAsync();
        TestNode[] nodes = [await StartNodeAsync(schema, safeguards), await StartNodeAsync(schema, safeguards)];
        await Eventually.Async(
            () => nodes.All(node => node.State.Peers is [{ Connected: true }] && node.State.Explain("work", "any")?.PreferenceList.Length == 2),
            () => "The replicas have not formed a cluster.",
            Patience);
        return (nodes[0], nodes[1], FindKey(nodes[0]));
    }

    private async Task<TestNode> StartNodeAsync(string schema, Safeguards safeguards)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddSingleton<ILoggerProvider>(_ => new EventIdLog(_eventIds));
        var config = ConfigurationFactory.ParseString($$"""
            mesh.cluster.postgres = "{{postgres.ConnectionTo(schema).EscapeForHocon()}}"
            mesh.node { hostname = "127.0.0.1", port = {{Ports.Free()}}, data-port = {{Ports.Free()}} }
            petabridge.cmd.port = 0
            mesh.drain { announce = 0ms, timeout = 1m }
            mesh.service-defaults { background-timeout = 5m, deactivate-timeout = 1m, mailbox-limit = 2000 }
            mesh.detection { min-deviation = 5s, min-ping-timeout = 30s } # so that a pause of a busy machine moves no key
            """);
        builder.Services.AddSingleton(_runs).AddMesh(config, mesh => mesh.AddService<IWork, Work>().AddService<ISession, Session>(), safeguards);
        var node = await TestNode.StartAsync(builder.Build());
        node.Runtime.PoolWatch.QueueProbe = probe => probe.Execute(); // other tests share the real pool
        node.Runtime.ManagedNode.GetStoreCheck = () => new(StoreCheckState.Prompt); // and can delay the database
        return node;
    }

    private sealed class EventIdLog(ConcurrentQueue<int> eventIds) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            eventIds.Enqueue(eventId.Id);

        public void Dispose()
        {
        }
    }

    public sealed record Total
    {
        public int Value { get; init; }
    }

    public sealed record Visit
    {
        public string Work { get; init; } = "";
    }

    public sealed class Session(IState<Visit> state, IMesh mesh) : ISession, IKeyLifecycle
    {
        public Task Open(string work)
        {
            state.Value = new() { Work = work };
            return Task.CompletedTask;
        }

        public async ValueTask OnDeactivatingAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
            await mesh.Get<IWork>(state.Value.Work).Count();
    }

    public sealed class Runs
    {
        public ConcurrentQueue<(string Node, int Value)> All { get; } = new();

        public TaskCompletionSource MayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public sealed class Work(MeshKey key, IState<Total> state, IMessages messages, IMeshState node, Runs runs) : IWork
    {
        public Task<int> Count()
        {
            runs.All.Enqueue((node.NodeName, state.Value.Value));
            state.Value = new() { Value = state.Value.Value + 1 };
            return Task.FromResult(state.Value.Value);
        }

        public Task<int> Read() => Task.FromResult(state.Value.Value);

        public Task SendLongMessages(int count)
        {
            for (var sent = 0; sent < count; sent++)
            {
                messages.To<IWork>(key.Value).Send(work => work.RunLongMessage());
            }

            return Task.CompletedTask;
        }

        public async Task RunLongMessage(CancellationToken cancellationToken)
        {
            await Count();
            await runs.MayEnd.Task.WaitAsync(cancellationToken);
        }
    }
}
