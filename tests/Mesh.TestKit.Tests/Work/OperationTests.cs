using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Work;

public sealed class OperationTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _clock = new();
    private readonly OperationProbe _probe = new();

    public enum Disturbance
    {
        Retry,
        Kill,
        Move,
    }

    public static TheoryData<MeshCallKind, Disturbance> Disturbances
    {
        get
        {
            var rows = new TheoryData<MeshCallKind, Disturbance>();
            foreach (var kind in new[] { MeshCallKind.Request, MeshCallKind.Message, MeshCallKind.Event, MeshCallKind.Reminder })
            {
                Array.ForEach(Enum.GetValues<Disturbance>(), disturbance => rows.Add(kind, disturbance));
            }

            return rows;
        }
    }

    [Theory]
    [MemberData(nameof(Disturbances))]
    public async Task Id_OperationRunsAgain_IsTheSame(MeshCallKind kind, Disturbance disturbance)
    {
        var isKilled = disturbance == Disturbance.Kill;
        _probe.FirstAttempt = token =>
            isKilled ? new TaskCompletionSource().Task.WaitAsync(token) : Task.FromException(new TimeoutException());
        await using var cluster = await StartAsync(nodes: disturbance == Disturbance.Retry ? 1 : 3);
        var owner = cluster.OwnerOf<IOperations>("a");
        var mesh = (cluster.Nodes.FirstOrDefault(node => node != owner) ?? owner).Services.GetRequiredService<IMesh>();

        // Mesh repeats a call whose node is lost, under an ID of its own. After an exception, only the caller can repeat the call.
        var key = mesh.Get<IOperations>("a", new() { RequestId = isKilled ? null : "order-1", Deadline = Timeout });
        var first = Record.ExceptionAsync(() => kind == MeshCallKind.Request ? key.Run().AsTask() : CauseAsync(mesh, kind));
        await Eventually.Async(() => Task.FromResult(!_probe.Attempts.IsEmpty), () => "The first attempt has not started.", Timeout);
        await cluster.Settle();
        await (disturbance switch
        {
            Disturbance.Kill => cluster.KillOwnerOf<IOperations>("a"),
            Disturbance.Move => cluster.StopNode(owner.Name),
            _ => Task.CompletedTask,
        });
        var callerMustRepeat = kind == MeshCallKind.Request && !isKilled;
        Assert.Equal(callerMustRepeat, await first is not null);
        if (callerMustRepeat)
        {
            await key.Run();
        }

        var attempts = await AdvanceUntilAsync(cluster, attempts: 2);
        Assert.Matches("^[0-9a-f]{32}$", attempts[0].Id);
        Assert.Equal(kind, attempts[0].Kind);
        Assert.Equal(attempts[0], attempts[1]);
        Assert.Equal(disturbance == Disturbance.Retry, cluster.OwnerOf<IOperations>("a") == owner);
    }

    [Fact]
    public async Task Id_TwoOccurrencesOfAReminder_DiffersAndEachHasItsDueTime()
    {
        await using var cluster = await StartAsync();
        var start = _clock.GetUtcNow();
        await cluster.Get<IOperations>("a").Remind(Day);

        _clock.Advance(Day + TimeSpan.FromHours(3));
        await AdvanceUntilAsync(cluster, attempts: 1);
        _clock.Advance(Day);
        var attempts = await AdvanceUntilAsync(cluster, attempts: 2);

        Assert.NotEqual(attempts[0].Id, attempts[1].Id);
        Assert.Equal(start + Day, attempts[0].DueTime!.Value, TimeSpan.FromMinutes(1)); // the nodes add the cluster's own time
        Assert.Equal(Day, attempts[1].DueTime - attempts[0].DueTime);
    }

    [Fact]
    public async Task Id_OtherKeySubscriberOrMessage_Differs()
    {
        await using var cluster = await StartAsync();
        foreach (var key in new[] { "a", "b" })
        {
            await cluster.Get<IOperations>(key, new() { RequestId = "order-1" }).Run();
            await cluster.Get<IOperations>(key).Subscribe();
            await cluster.Get<IOperations>("sender").SendTo("a");
        }

        await cluster.Settle();
        await cluster.Get<IOperations>("sender").Publish();

        var attempts = await AdvanceUntilAsync(cluster, attempts: 6);
        Assert.Equal(6, attempts.Select(attempt => attempt.Id).OfType<string>().Distinct().Count());
        Assert.All(attempts, attempt => Assert.Null(attempt.DueTime));
    }

    [Fact]
    public async Task Id_EventInMemoryIsRetried_IsTheSameAndDiffersFromTheNextEvent()
    {
        _probe.FirstAttempt = _ => Task.FromException(new TimeoutException());
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 1,
            _clock,
            mesh => mesh.AddService<IMemoryOperations, MemoryOperationService>(),
            new() { Hocon = "mesh.state.store = memory", Services = services => services.AddSingleton(_probe), Log = output.WriteLine });
        await cluster.Get<IMemoryOperations>("a").Subscribe();
        await cluster.Get<IMemoryOperations>("a").Publish();
        await cluster.Get<IMemoryOperations>("a").Publish();

        var attempts = await AdvanceUntilAsync(cluster, attempts: 3);

        Assert.Equal(attempts[0], attempts[1]);
        Assert.NotEqual(attempts[1].Id, attempts[2].Id);
    }

    /// <summary>The first call throws, so Mesh has no reply by which it could reject the second call.</summary>
    [Theory]
    [InlineData("caller")]
    [InlineData("caller of a nested call")]
    [InlineData("method")]
    [InlineData("argument")]
    public async Task Id_SameRequestIdForAnotherRequest_Differs(string difference)
    {
        _probe.FirstAttempt = _ => Task.FromException(new TimeoutException());
        await using var cluster = await StartAsync();
        var (anna, ben) = (GetKey("anna"), GetKey("ben"));

        var isNested = difference == "caller of a nested call";
        await Assert.ThrowsAsync<MeshException>(async () => await (isNested ? anna.Call("b") : anna.RunWith(1)));
        await (difference switch
        {
            "caller" => ben.RunWith(1),
            "caller of a nested call" => ben.Call("b"),
            "method" => anna.Run(),
            _ => anna.RunWith(2),
        });

        Assert.Equal(2, _probe.Attempts.Select(attempt => attempt.Id).OfType<string>().Distinct().Count());

        IOperations GetKey(string caller) =>
            cluster.WithContext(new OperationCaller(caller)).Get<IOperations>("a", new() { RequestId = "1" });
    }

    [Fact]
    public async Task Id_NestedCallOfARequestThatRunsAgain_IsTheSame()
    {
        _probe.FirstAttempt = _ => Task.FromException(new TimeoutException());
        await using var cluster = await StartAsync();
        var key = cluster.WithContext(new OperationCaller("anna")).Get<IOperations>("a", new() { RequestId = "1" });

        await Assert.ThrowsAsync<MeshException>(async () => await key.Call("b"));
        await key.Call("b");

        Assert.Equal(2, _probe.Attempts.Count);
        Assert.NotNull(Assert.Single(_probe.Attempts.Distinct()).Id);
    }

    [Fact]
    public async Task Id_NodeRestartsUnderItsName_GeneratedIdsDiffer()
    {
        await using var cluster = await StartAsync(nodes: 3);
        var name = cluster.Nodes[^1].Name;
        await cluster.Nodes[^1].Services.GetRequiredService<IMesh>().Get<IOperations>("a").Run();

        await cluster.StopNode(name);
        var restarted = await cluster.StartNode(name);
        await restarted.Services.GetRequiredService<IMesh>().Get<IOperations>("a").Run();

        Assert.Equal(2, _probe.Attempts.Select(attempt => attempt.Id).OfType<string>().Distinct().Count());
    }

    [Fact]
    public async Task Id_SameReminderIsSetAgainOrOnARecreatedKey_Differs()
    {
        await using var cluster = await StartAsync();
        var (key, due) = (cluster.Get<IOperations>("a"), _clock.GetUtcNow() - Day);

        await key.RemindOnce(due);
        await AdvanceUntilAsync(cluster, attempts: 1);
        await key.RemindOnce(due);
        await AdvanceUntilAsync(cluster, attempts: 2);
        await key.Delete();
        await key.RemindOnce(due);
        var attempts = await AdvanceUntilAsync(cluster, attempts: 3);

        Assert.Equal(3, attempts.Select(attempt => attempt.Id).OfType<string>().Distinct().Count());
        Assert.All(attempts, attempt => Assert.Equal(due, attempt.DueTime));
    }

    [Fact]
    public async Task DueTime_CronReminderIsDaysLate_IsTheFirstMissedOccurrence()
    {
        await using var cluster = await StartAsync();
        var first = new DateTimeOffset(_clock.GetUtcNow().Date, TimeSpan.Zero).AddHours(19);
        await cluster.Get<IOperations>("a").RemindDaily();

        _clock.Advance(3 * Day);
        await AdvanceUntilAsync(cluster, attempts: 1);
        _clock.Advance(Day);
        var attempts = await AdvanceUntilAsync(cluster, attempts: 2);

        Assert.Equal([first, first + (3 * Day)], attempts.Select(attempt => attempt.DueTime!.Value));
        Assert.NotEqual(attempts[0].Id, attempts[1].Id);
    }

    [Theory]
    [InlineData(MeshCallKind.Message)]
    [InlineData(MeshCallKind.Reminder)]
    public async Task Id_ParkedWorkIsRetried_IsTheSame(MeshCallKind kind)
    {
        _probe.FirstAttempt = _ => Task.FromException(new TimeoutException());
        await using var cluster = await StartAsync(hocon: "mesh.services.operations { message-attempts = 1, reminder-attempts = 1 }");
        var key = cluster.Get<IOperations>("a");
        await (kind == MeshCallKind.Message ? key.SendTo("a") : key.RemindOnce(_clock.GetUtcNow()));
        await AdvanceUntilAsync(cluster, attempts: 1);

        var (receiver, parked) = Assert.Single(cluster.Database.Tables.AllMail);
        Assert.Equal(WorkState.Failed, parked.State);
        await cluster.Database.UpdateAsync(receiver, parked.Name, new(WorkState.Queued, Failures: 0, Crashes: 0, Due: null));
        var attempts = await AdvanceUntilAsync(cluster, attempts: 2);

        Assert.Equal(kind, attempts[0].Kind);
        Assert.Equal(new("a", attempts[0].Id, MeshCallKind.Message, DueTime: null), attempts[1]);
    }

    /// <summary>A singleton would keep the ID of the first operation for all later ones.</summary>
    [Fact]
    public async Task Operation_TakenByASingleton_FailsWithARemedy()
    {
        var exception = await Record.ExceptionAsync(async () =>
        {
            await using var cluster = await MeshTestCluster.StartAsync(
                nodes: 1,
                _clock,
                mesh => mesh.AddService<IOperationEcho, OperationEchoService>(),
                new()
                {
                    Services = services => services.AddSingleton<Func<IMeshOperation>>(root =>
                    {
                        var operation = root.GetRequiredService<IMeshOperation>();
                        return () => operation;
                    }),
                });
            await cluster.Get<IOperationEcho>("a").GetId();
        });

        Assert.Contains("scope", exception?.Message, StringComparison.Ordinal);
        Assert.Contains(nameof(IMeshOperation), exception?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Operation_LateTickAndHook_HaveNoIdAndOnlyTheTickHasADueTime()
    {
        await using var cluster = await StartAsync();
        var due = _clock.GetUtcNow().AddSeconds(1);
        await cluster.Get<IOperations>("a").StartTimer(TimeSpan.FromSeconds(1));

        _clock.Advance(TimeSpan.FromSeconds(3));

        Assert.Equal([new SeenOperation("a", null, MeshCallKind.Timer, due)], await AdvanceUntilAsync(cluster, attempts: 1));
        Assert.Equal([new SeenOperation("a", null, MeshCallKind.Hook, null)], _probe.Hooks);
    }

    /// <summary>Other systems store the ID, so every release must derive the same ID.</summary>
    [Theory]
    [InlineData("order-1", "95f77a8334715cdd3ce56aefd431e0c9")]
    [InlineData(null, null)]
    public async Task Id_DependencyOfAStatelessService_FollowsTheRequestId(string? requestId, string? expected)
    {
        await using var cluster = await StartAsync();

        Assert.Equal(expected, await cluster.Get<IOperationEcho>("a", new() { RequestId = requestId }).GetId());
    }

    [Fact]
    public async Task FakeOperation_NewObject_HasAnIdOfItsOwnThatATestCanReplace()
    {
        var operation = new FakeOperation();

        Assert.Matches("^[0-9a-f]{32}$", operation.Id);
        Assert.NotEqual(operation.Id, new FakeOperation().Id);
        operation.Id = "order-1";
        Assert.Equal("order-1", await new OperationEchoService(() => operation).GetId());
    }

    private async Task CauseAsync(IMesh mesh, MeshCallKind kind)
    {
        var (key, sender) = (mesh.Get<IOperations>("a"), mesh.Get<IOperations>("sender"));
        switch (kind)
        {
            case MeshCallKind.Message:
                await sender.SendTo("a");
                break;
            case MeshCallKind.Event:
                await key.Subscribe();
                await sender.Publish();
                break;
            default:
                await key.Remind(Day);
                _clock.Advance(Day + TimeSpan.FromMinutes(1));
                break;
        }
    }

    private async Task<SeenOperation[]> AdvanceUntilAsync(MeshTestCluster cluster, int attempts)
    {
        await Eventually.Async(
            async () =>
            {
                await cluster.Settle();
                if (_probe.Attempts.Count >= attempts)
                {
                    return true;
                }

                _clock.Advance(TimeSpan.FromSeconds(5));
                return false;
            },
            () => $"Only these attempts have started: {string.Join(", ", _probe.Attempts)}",
            Timeout);
        await cluster.Settle(); // the last attempt may have started after the previous wait had given up
        return [.. _probe.Attempts];
    }

    private Task<MeshTestCluster> StartAsync(int nodes = 1, string hocon = "") => MeshTestCluster.StartAsync(
        nodes,
        _clock,
        mesh => mesh
            .AddService<IOperations, OperationService>()
            .AddService<IOperationEcho, OperationEchoService>()
            .AddContext<OperationCaller>(),
        new()
        {
            Hocon = hocon,
            Services = services => services
                .AddSingleton(_probe)
                .AddScoped<Func<IMeshOperation>>(scope => scope.GetRequiredService<IMeshOperation>),
            Log = output.WriteLine,
        });
}
