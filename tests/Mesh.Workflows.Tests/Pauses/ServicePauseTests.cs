using System.Collections.Concurrent;
using System.Diagnostics;
using Mesh.Keys;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class ServicePauseTests(ITestOutputHelper output) : PauseTest(output)
{
    [Fact]
    public async Task Pause_OnOneNode_HoldsAllNodesThroughACrashAndADeployment()
    {
        await StartClusterAsync(ShipAsync, nodes: 3);
        string[] keys = [.. Enumerable.Range(0, 9).Select(number => $"{number}")];

        await Cluster.PauseAsync(Courier);
        await Cluster.PauseAsync(PauseTarget.Service("webhook"));
        foreach (var key in keys)
        {
            await SendAsync(key, key);
        }

        await Cluster.SendAsync(messages => messages.To<IWebhook>("any").Send(webhook => webhook.Post("post")));
        await Cluster.WaitUntilIdleAsync();
        Assert.All(Cluster.Nodes, node => Assert.True(node.State.Readiness.IsReady));
        Assert.DoesNotContain(Cluster.Database.Tables.AllRows, row => row.Key.Service == "courier"); // no key was activated
        await Cluster.KillNode("node1");
        await DeployAsync(ShipAsync);
        Clock.Advance(3 * Day);
        await Cluster.WaitUntilIdleAsync();
        Assert.Empty(Effects);
        Assert.Equal(0, await Cluster.Get<ICourier>("0").Count());

        await Cluster.ResumeAsync(Courier);
        await Cluster.ResumeAsync(PauseTarget.Service("webhook"));
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal([.. keys, "post"], Effects.Order(StringComparer.Ordinal));
        Assert.Null(Cluster.Database.Tables.Read(PauseRow.Key)!.Stored.State);
    }

    [Fact]
    public async Task StopNode_WithoutAPause_PausesNoOtherNode()
    {
        await StartClusterAsync(ShipAsync, nodes: 2);

        await Cluster.StopNode("node1");
        await SendAsync("anna", "tea");
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["tea"], Effects);
        Assert.Null(Cluster.Database.Tables.Read(PauseRow.Key));
    }

    [Fact]
    public async Task Pause_WhileABatchRuns_HandsTheFetchedMessagesBackWithoutAnAttempt()
    {
        await StartClusterAsync(ShipAsync, nodes: 2);
        OnReceived = parcel => parcel == "1" ? PauseAsOperatorAsync() : Task.CompletedTask;

        await SendAsync("anna", "1", "2", "3", "4");
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["1"], Effects);
        Assert.Equal([0, 0, 0], Cluster.Database.Tables.AllMail.Select(entry => entry.Message.Failures + entry.Message.Crashes));
        await Cluster.KillOwnerOf<ICourier>("anna");
        await Cluster.ResumeAsync(Courier);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["1", "2", "3", "4"], Effects);
        Assert.Equal(4, await Cluster.Get<ICourier>("anna").Count());
    }

    [Theory]
    [InlineData("strict")]
    [InlineData(null)]
    public async Task Pause_WhileALongBatchRuns_KeepsTheOrderOfTheMessages(string? order)
    {
        await StartClusterAsync(ShipAsync, hocon: order is null ? "" : $"mesh.services.courier.message-order = {order}");
        string[] parcels = [.. Enumerable.Range(0, 300).Select(number => $"{number}")];
        OnReceived = parcel => parcel == "120" ? PauseAsOperatorAsync() : Task.CompletedTask;

        await SendAsync("anna", parcels);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(parcels[..121], Effects);
        await Cluster.ResumeAsync(Courier);
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(parcels, Effects);
    }

    [Fact]
    public async Task TimedPause_AtItsEnd_RunsAMessageThatWasSentInTimeBeforeTheDueReminder()
    {
        await StartClusterAsync(ShipAsync);
        await Cluster.Get<ICourier>("anna").DeliverAfter("release", Hour / 2);
        await Cluster.PauseAsync(Courier, Hour);
        await SendAsync("anna", "confirm");

        Clock.Advance(Hour - TimeSpan.FromSeconds(1));
        await Cluster.WaitUntilIdleAsync();
        Assert.Empty(Effects);
        Clock.Advance(TimeSpan.FromSeconds(1));
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["confirm", "release"], Effects);
        Assert.Empty(await Cluster.Background.ListPausesAsync());
        await WaitUntilAsync(() => IsLogged("the pause of 'courier' has ended"));
    }

    [Fact]
    public async Task Resume_WithinATrace_DoesNotPassTheTraceToTheWork()
    {
        var traces = new ConcurrentQueue<ActivityTraceId?>();
        await StartClusterAsync(run => run.Context.StepAsync("ship", async _ =>
        {
            await OnReceived("step");
            return "shipped";
        }));
        OnReceived = _ =>
        {
            traces.Enqueue(Activity.Current?.TraceId);
            return Task.CompletedTask;
        };
        ActivityTraceId operatorTrace;

        await Cluster.PauseAsync(Courier);
        await Cluster.PauseAsync(CaseWorkflow);
        await SendAsync("anna", "tea");
        await StartCasesAsync("a1");
        using (var activity = new Activity("operator").Start())
        {
            operatorTrace = activity.TraceId;
            await Cluster.ResumeAsync(Courier);
            await Cluster.ResumeAsync(CaseWorkflow);
        }

        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(2, traces.Count);
        Assert.DoesNotContain(operatorTrace, traces);
    }

    [Fact]
    public async Task Send_ToAFullMailboxOfAPausedKey_IsRejected()
    {
        await StartClusterAsync(ShipAsync);
        await Cluster.PauseAsync(Courier);
        string[] parcels = [.. Enumerable.Repeat("tea", MailboxLimits.ForCalls / 10)];
        for (var batch = 0; batch < 10; batch++)
        {
            await SendAsync("anna", parcels);
        }

        var error = await Assert.ThrowsAsync<MeshException>(async () => await SendAsync("anna", parcels));

        Assert.Contains("is full", error.Message, StringComparison.Ordinal);
        Assert.Empty(Effects);
    }

    [Fact]
    public async Task Pause_FromARestoredBackup_IsFoundByThePollAndAlarmsAfterAnHour()
    {
        await StartClusterAsync(ShipAsync);
        var node = Cluster.Nodes[0].Runtime;
        await Cluster.PauseAsync(Courier);
        var backup = Cluster.Database.Tables;
        await Cluster.ResumeAsync(Courier);

        Cluster.Database.Tables = backup;
        await PollUntilAsync(() => node.Pauses.HoldsMail("courier"), "the node has not read the pause");
        Assert.Empty(node.Node.Alarms.All);
        Clock.Advance(Hour);
        await PollUntilAsync(() => node.Node.Alarms.All.Any(alarm => alarm.Kind == "work-paused"), "the pause has raised no alarm");
        Assert.Equal([("work-paused", "courier")], node.Node.Alarms.All.Select(alarm => (alarm.Kind, alarm.Subject)));

        await Cluster.ResetAsync();
        Assert.Empty(node.Node.Alarms.All);
        await SendAsync("anna", "tea");
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["tea"], Effects);
    }

    [Fact]
    public async Task Pause_FromAllNodesAtOnce_StoresEachTargetAndOneCommitForTheSameTarget()
    {
        await StartClusterAsync(ShipAsync, nodes: 3);
        IMeshBackground[] nodes = [.. Cluster.Nodes.Select(node => node.Services.GetRequiredService<IMeshBackground>())];

        await Task.WhenAll(Enumerable.Range(0, 30).Select(number => Task.Run(() => nodes[number % 3].PauseAsync(Carrier, Hour))));
        Assert.Equal(1, Cluster.Database.Tables.Read(PauseRow.Key)!.Stored.Version);
        await Task.WhenAll(Enumerable.Range(0, 6).Select(
            number => Task.Run(() => nodes[number % 3].PauseAsync(PauseTarget.LimitPartition(Limit, $"{number}")))));

        Assert.Equal(7, (await Cluster.Background.ListPausesAsync()).Count);
    }

    [Fact]
    public async Task Pause_OfAnUnknownTargetOrWithoutAStore_FailsWithoutARefusal()
    {
        await StartClusterAsync(ShipAsync);
        await using var storeless = await MeshTestCluster.StartAsync(
            1, Clock, mesh => mesh.AddService<IStock, StockService>().AddContext<Tenant>(), new() { Hocon = "mesh.state.store = memory" });
        (MeshTestCluster Cluster, PauseTarget Target, string Code)[] cases =
        [
            (Cluster, PauseTarget.Service("curier"), "unknown-service"),
            (Cluster, PauseTarget.Limit("carier"), "unknown-limit"),
            (Cluster, PauseTarget.Service("mesh-limits"), "not-pausable"),
            (storeless, PauseTarget.Service("stock"), "store-unavailable"),
        ];

        foreach (var (cluster, target, code) in cases)
        {
            var error = await Assert.ThrowsAsync<MeshException>(() => cluster.PauseAsync(target));
            Assert.Equal((code, Outcome.Rejected), (error.Code, error.Outcome));
        }
    }

    /// <summary>Leaves the flow of the running method, because a stateful method cannot pause work.</summary>
    private Task PauseAsOperatorAsync()
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(() => Cluster.PauseAsync(Courier));
        }
    }

    private Task PollUntilAsync(Func<bool> condition, string failure) => Eventually.Async(
        async () =>
        {
            await Cluster.Pass(TimeSpan.FromSeconds(2));
            return condition();
        },
        () => failure,
        Timeout);
}
