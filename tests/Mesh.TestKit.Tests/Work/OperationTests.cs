using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Work;

[Slow]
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
        var key = mesh.Get<IOperations>("a", new() { RequestId = isKilled ? null : "order-1" });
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
    [InlineData("order-1", "dc5292193805b9beb93303b70629a7b1")]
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
        return [.. _probe.Attempts];
    }

    private Task<MeshTestCluster> StartAsync(int nodes = 1) => MeshTestCluster.StartAsync(
        nodes,
        _clock,
        mesh => mesh.AddService<IOperations, OperationService>().AddService<IOperationEcho, OperationEchoService>(),
        new()
        {
            Services = services => services
                .AddSingleton(_probe)
                .AddScoped<Func<IMeshOperation>>(scope => scope.GetRequiredService<IMeshOperation>),
            Log = output.WriteLine,
        });
}
