using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Hosting;
using Mesh.Coexistence.Tests.Hosting;
using Mesh.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Routes;

public sealed class RouteStopTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly ConcurrentQueue<string> _log = new();

    [MeshService("diary")]
    [Reversed] // a durable message has JSON, whatever the format of the calls is
    public interface IDiary
    {
        ValueTask<int> Write(int number);

        [ReadOnly]
        ValueTask<ImmutableList<string>> Read();
    }

    [Fact]
    public async Task StopNode_MessagesCannotRun_StoresThemInOrderWithTheirContext()
    {
        await using var cluster = await StartAsync();
        var route = await IsolateAsync(cluster);
        var context = cluster.Nodes[0].Services.GetRequiredService<Keys.TypedClient>().ContextTypes.Get<Tenant>().AddTo(null, new Tenant("acme"));
        Contracts.AmbientContext.Run(context, () => route.Tell(new Note("a", 0), ActorRefs.NoSender));
        for (var number = 1; number < 300; number++)
        {
            route.Tell(new Note(number % 2 == 0 ? "a" : "b", number), ActorRefs.NoSender);
        }

        var (asked, read) = (route.Ask(new Append("a", 300)), route.Ask(new Read("a")));
        await cluster.StopNode("node1");

        Mentions.All((await Assert.ThrowsAsync<MeshException>(() => asked)).Message, "has stored the message");
        Assert.Equal(Outcome.Unreachable, (await Assert.ThrowsAsync<MeshException>(() => read)).Outcome);
        Assert.Equal(["0 acme", .. Enumerable.Range(1, 150).Select(half => $"{2 * half} ")], await ReadAsync(cluster, "a"));
        Assert.Equal(Enumerable.Range(0, 150).Select(half => $"{(2 * half) + 1} "), await ReadAsync(cluster, "b"));
        Mentions.Any(_log, "Routed messages stored", "301", "'diary'");
        Assert.DoesNotContain(_log, line => line.Contains("Routed messages lost", StringComparison.Ordinal));
    }

    [Fact]
    public async Task StartNode_AStopHasStoredMessages_OnlyTheirKeyWaitsForThem()
    {
        var gate = new Gate();
        await using var cluster = await MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => Ledgers.AddTo(mesh), new() { Services = all => all.AddSingleton(gate), Timeout = Patience });
        await DrainAsync(cluster);
        var route = GetRoute<Ledgers>(cluster);
        route.Tell(new Wait("a"), ActorRefs.NoSender);
        for (var number = 1; number <= 300; number++)
        {
            route.Tell(new Note("a", number), ActorRefs.NoSender);
        }

        await cluster.StopNode("node1");
        await cluster.StartNode();
        route = GetRoute<Ledgers>(cluster);
        var later = route.Ask<int>(new Append("a", 301), Patience);

        await gate.Entered.Task.WaitAsync(Patience);
        Assert.Equal(1, await route.Ask<int>(new Append("b", 1), Patience));
        gate.Opened.SetResult();
        Assert.Equal(301, await later);
        Assert.Equal(Enumerable.Range(1, 301), await cluster.Get<ILedger>("a").Read());
    }

    [Fact]
    public async Task StartNode_AStoredMessageFails_ParksItWithoutARetryAndReleasesItsKey()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => Ledgers.AddTo(mesh),
            new() { Services = all => all.AddSingleton<Gate>(), Log = _log.Enqueue, Timeout = Patience });
        await DrainAsync(cluster);
        foreach (var message in new object[] { new Note("a", 1), new Note("a", -1), new Crash("a"), new Note("a", 2) })
        {
            GetRoute<Ledgers>(cluster).Tell(message, ActorRefs.NoSender);
        }

        await cluster.StopNode("node1");
        await cluster.StartNode();

        Assert.Equal(3, await GetRoute<Ledgers>(cluster).Ask<int>(new Append("a", 3), Patience));
        Assert.Equal([1, 2, 3], await cluster.Get<ILedger>("a").Read());
        Mentions.Any(_log, "Message parked", "The number is negative");
        Mentions.Any(_log, "Message parked", "The ledger is broken");
    }

    [Fact]
    public async Task StartNode_AStoredMessageAsksForALaterTry_DoesNotRunItAfterLaterMessages()
    {
        await using var cluster = await StartAsync();
        var route = await IsolateAsync(cluster);
        route.Tell(new Note("a", Diary.Busy), ActorRefs.NoSender);
        route.Tell(new Note("a", 1), ActorRefs.NoSender);

        await cluster.StopNode("node1");
        await cluster.StartNode();

        Assert.Equal(2, await GetRoute<Diary>(cluster).Ask<int>(new Append("a", 2), Patience));
        Mentions.Any(_log, "Message parked", "'diary'");
    }

    [Fact]
    public async Task StopNode_TheTellOfASenderThrows_StoresTheMessageAndReportsNoLoss()
    {
        await using var cluster = await StartAsync();
        var route = await IsolateAsync(cluster);
        route.Tell(new Append("a", 1), new BrokenRef());

        await cluster.StopNode("node1");

        Assert.Equal(["1 "], await ReadAsync(cluster, "a"));
        Assert.DoesNotContain(_log, line => Mentions.Has(line, "Routed messages lost"));
    }

    [Fact]
    public async Task Stop_SeedNodeHasOnlyTheRouteAndAConfiguredStore_StoresItsMessagesForTheService()
    {
        var (exitCode, directory) = (new RecordedExitCode(), Directory.CreateTempSubdirectory());
        await using (var nodes = new RealNodes())
        {
            var sender = await StartNodeAsync(nodes, mesh => AddRoute(mesh).Set("mesh.drain.timeout", "3s"));
            sender.GetActor<Diary>().Tell(new Note("a", 1), ActorRefs.NoSender);
            await nodes.StopAsync(sender);
            Assert.Equal(0, exitCode.Value);

            var owner = await StartNodeAsync(nodes, mesh => AddRoute(mesh.AddContext<Tenant>().AddService<IDiary, Diary>()));
            Assert.Equal(2, await owner.GetActor<Diary>().Ask<int>(new Append("a", 2), Patience));
        }

        directory.Delete(recursive: true);

        async Task<IHost> StartNodeAsync(RealNodes nodes, Action<MeshBuilder> configure)
        {
            var builder = nodes.CreateBuilder();
            builder.Configuration["mesh:state:store"] = "sqlite";
            builder.Configuration["mesh:state:directory"] = directory.FullName;
            builder.Services.AddSingleton<ProcessExitCode>(exitCode);
            var host = nodes.Build(builder.AddMesh(mesh => configure(mesh)));
            await host.StartAsync().WaitAsync(Patience);
            await host.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
            return host;
        }
    }

    [Fact]
    public async Task StartNode_OtherDurableMessagesWait_TheirKeyDoesNotWait()
    {
        await using var cluster = await StartAsync();
        await DrainAsync(cluster);
        await cluster.Nodes[0].Services.GetRequiredService<Keys.StoreConnection>().Store
            .SendAsync([new(Guid.NewGuid(), Patience, [new(new("diary", "a"), "removed", "{}"u8.ToArray())])], default);
        await cluster.StopNode("node1");
        await cluster.StartNode();

        Assert.Equal(1, await GetRoute<Diary>(cluster).Ask<int>(new Append("a", 1), Patience));
    }

    [Fact]
    public async Task StopNode_ItIsTheOnlyNode_DoesNotAdviseStartingAnother()
    {
        await using var cluster = await StartAsync();
        var route = GetRoute<Diary>(cluster);
        var shutdown = CoordinatedShutdown.Get(cluster.Nodes[0].Services.GetRequiredService<ActorSystem>());
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterLeave, "tell", () =>
        {
            route.Tell(new Note("a", 1), ActorRefs.NoSender);
            return Task.FromResult(Akka.Done.Instance);
        });

        await cluster.StopNode("node1");

        Mentions.Any(_log, "Routed messages stored", "'diary'");
        Assert.DoesNotContain(_log, line => Mentions.Has(line, "Routed call is retried") || Mentions.Has(line, "Routed messages are waiting"));
    }

    [Fact]
    public async Task StopNode_DelegateHasCodeAfterItsCall_StoresTheCallAndReportsTheMessage()
    {
        await using var cluster = await StartAsync();
        (await IsolateAsync(cluster)).Tell(new Twice("a"), ActorRefs.NoSender);

        await cluster.StopNode("node1");

        Assert.Equal(["1 "], await ReadAsync(cluster, "a"));
        Mentions.Any(_log, "Routed messages lost", " 1 messages", "more to do than one call");
    }

    [Fact]
    public async Task StopNode_ActorSendsInPostStop_TheMessageTakesEffect()
    {
        await using var cluster = await StartAsync(nodes: 2, mesh => mesh.ConfigureAkka(akka => akka.WithActors((system, registry) =>
            system.ActorOf(dsl => dsl.OnPostStop = _ => registry.Get<Diary>().Tell(new Note("a", 7))))));

        await cluster.StopNode("node1");
        await cluster.Pass(TimeSpan.FromSeconds(10));
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["7 "], await cluster.Get<IDiary>("a").Read());
    }

    [Fact]
    public async Task StopNode_CallNeverEnds_ReportsThatCallAndStoresTheRestBehindIt()
    {
        var gate = new Gate();
        await using var cluster = await MeshTestCluster.StartAsync(
            2, new FakeTimeProvider(), mesh => Ledgers.AddTo(mesh), new() { Services = all => all.AddSingleton(gate), Log = _log.Enqueue });
        var route = cluster.Nodes[0].Services.GetRequiredService<ActorRegistry>().Get<Ledgers>();
        var key = Enumerable.Range(0, 100).Select(number => $"k{number}").First(one => cluster.OwnerOf<ILedger>(one).Name == "node2");
        route.Tell(new Wait(key), ActorRefs.NoSender);
        route.Tell(new Append(key, 1), ActorRefs.NoSender);
        await gate.Entered.Task.WaitAsync(Patience);

        await cluster.StopNode("node1");
        gate.Opened.SetResult();
        await cluster.Pass(TimeSpan.FromSeconds(10));
        await cluster.WaitUntilIdleAsync();

        Mentions.Any(_log, "Routed messages lost", " 1 messages", "'ledger'");
        Assert.Equal([1], await cluster.Get<ILedger>(key).Read());
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(3, 74)]
    public async Task Stop_WithoutAStore_ReportsWaitingMessagesInTheExitCode(int messages, int expected)
    {
        var exitCode = new RecordedExitCode();
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(
            mesh => AddRoute(mesh).Set("mesh.drain.timeout", "1500ms"), services => services.AddSingleton<ProcessExitCode>(exitCode));
        var answers = Enumerable.Range(0, messages).Select(number => host.GetActor<Diary>().Ask(new Append("a", number))).ToList();

        await nodes.StopAsync(host);

        Assert.Equal(expected, exitCode.Value);
        Assert.Equal(Math.Sign(messages), nodes.GetLog(2948).Count(line => line.Contains("has no store", StringComparison.Ordinal)));
        foreach (var answer in answers)
        {
            Assert.Equal(Outcome.Unreachable, (await Assert.ThrowsAsync<MeshException>(() => answer)).Outcome);
        }
    }

    [Theory]
    [InlineData(false, false, 0)]
    [InlineData(false, true, 74)]
    [InlineData(true, false, 74)]
    public async Task Stop_AReadWaits_IsALossOnlyIfMoreFollows(bool writesAfterRead, bool tellsLate, int expected)
    {
        var exitCode = new RecordedExitCode();
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(
            mesh => AddRoute(mesh).Set("mesh.drain.timeout", "1500ms"), services => services.AddSingleton<ProcessExitCode>(exitCode));
        var route = host.GetActor<Diary>();
        route.Tell(writesAfterRead ? new AppendCount("a") : new Read("a"), ActorRefs.NoSender);

        await host.StopAsync();
        if (tellsLate)
        {
            route.Tell(new Append("a", 2), ActorRefs.NoSender);
        }

        await nodes.StopAsync(host); // disposing of the host sets the exit code again
        Assert.Equal(expected, exitCode.Value);
    }

    private static MeshBuilder AddRoute(MeshBuilder mesh) => mesh.AddRoute<Diary, IDiary>(route => route
        .On<Append>(m => m.Key).Call((diary, m) => diary.Write(m.Number))
        .On<Note>(m => m.Key).WithoutReply().Call((diary, m) => diary.Write(m.Number))
        .On<Read>(m => m.Key).Call((diary, _) => diary.Read())
        .On<AppendCount>(m => m.Key).Call(async (diary, _) => await diary.Write((await diary.Read()).Count))
        .On<Twice>(m => m.Key).Call(async (diary, _) => await diary.Write(await diary.Write(1))));

    /// <summary>Drains the only node, so that its route cannot deliver anything.</summary>
    private static async Task<IActorRef> IsolateAsync(MeshTestCluster cluster)
    {
        await DrainAsync(cluster);
        return GetRoute<Diary>(cluster);
    }

    private static IActorRef GetRoute<TKey>(MeshTestCluster cluster) => cluster.Nodes[0].Services.GetRequiredService<ActorRegistry>().Get<TKey>();

    private static async Task DrainAsync(MeshTestCluster cluster)
    {
        var drain = cluster.Nodes[0].DrainAsync();
        await cluster.Pass(TimeSpan.FromSeconds(1));
        await drain.WaitAsync(Patience);
    }

    private static async Task<ImmutableList<string>> ReadAsync(MeshTestCluster cluster, string key)
    {
        if (cluster.Nodes.Count == 0)
        {
            await cluster.StartNode();
        }

        await cluster.Pass(TimeSpan.FromSeconds(10));
        await cluster.WaitUntilIdleAsync();
        return await cluster.Get<IDiary>(key).Read();
    }

    private Task<MeshTestCluster> StartAsync(int nodes = 1, Action<MeshBuilder>? more = null) => MeshTestCluster.StartAsync(
        nodes,
        new FakeTimeProvider(),
        (mesh => AddRoute(mesh.AddContext<Tenant>().AddService<IDiary, Diary>())) + more,
        new() { Log = _log.Enqueue, Timeout = Patience });

    public sealed record AppendCount(string Key);

    public sealed record Twice(string Key);

    public sealed record Lines
    {
        public ImmutableList<string> All { get; init; } = [];
    }

    public sealed class Diary(IState<Lines> state, IMeshContext<Tenant> tenant) : IDiary
    {
        public const int Busy = -1;

        public ValueTask<int> Write(int number)
        {
            if (number == Busy)
            {
                throw MeshException.RetryLater(TimeSpan.FromSeconds(3), "The diary is busy.");
            }

            state.Value = new() { All = state.Value.All.Add($"{number} {(tenant.TryGetValue(out var value) ? value.Name : "")}") };
            return new(state.Value.All.Count);
        }

        public ValueTask<ImmutableList<string>> Read() => new(state.Value.All);
    }

    private sealed class ReversedAttribute : MeshFormatAttribute
    {
        public override string Name => "reversed";

        public override IEnumerable<string> FaultsOf(Type type, string what) => [];

        public override void Write<T>(IBufferWriter<byte> output, T value) =>
            output.Write<byte>([.. Enumerable.Reverse(JsonSerializer.SerializeToUtf8Bytes(value))]);

        public override T Read<T>(ReadOnlyMemory<byte> bytes) => JsonSerializer.Deserialize<T>(Enumerable.Reverse(bytes.ToArray()).ToArray())!;
    }

    private sealed class RecordedExitCode : ProcessExitCode
    {
        public override int Value { get; set; }
    }
}
