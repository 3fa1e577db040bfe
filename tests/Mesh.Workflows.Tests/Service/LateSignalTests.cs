using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Signals that arrive after their instance has ended.</summary>
public sealed class LateSignalTests(ITestOutputHelper output) : CaseTest(output)
{
    [Theory]
    [InlineData("mesh.services.case.message-order = strict")]
    [InlineData("")]
    public async Task Message_AfterTheEnd_IsParkedAtOnceAndMissesTheNextRun(string hocon)
    {
        await StartCaseAsync(async run => run.Input == "input" ? "done" : $"{(await run.Context.ReceiveAsync<Payment>("payment")).Cents}", hocon: hocon);

        await Cluster.SendAsync(messages => messages.To<ICase>(Key).Send(instance => instance.Pay(new(1))));
        await WaitUntilParkedAsync();
        await Case.StartAsync("again", new WorkflowStartOptions { Restart = WorkflowRestart.IfEnded });
        await Cluster.AdvanceAsync(TimeSpan.FromHours(1));
        await Cluster.SendAsync(messages => messages.To<ICase>(Key).Send(instance => instance.Pay(new(2))));

        Assert.Equal("2", (await Cluster.RunToEnd(Case)).Result);
        await WaitUntilParkedAsync();
        Assert.True(IsLogged("parked", "had ended as Completed"));
    }

    [Fact]
    public async Task OneWayRequest_AfterTheEnd_IsParked()
    {
        await StartCaseAsync(_ => Task.FromResult("done"));

        await Cluster.SendAsync(messages => messages.To<ICase>(Key).Send(instance => instance.Withdraw(new(1))));

        await WaitUntilParkedAsync();
    }

    [Fact]
    public async Task OtherWorkflow_SendsAndCallsAfterTheEnd_ParksTheMessageAndGetsARefusal()
    {
        await StartAsync(async run =>
        {
            if (run.Input == "late")
            {
                run.Context.To<IJob>(Key).Send("message", job => job.Pay(new(1)));
                await run.Context.To<IJob>(Key).CallAsync("call", job => job.Pay(new(2)));
            }

            return "done";
        });

        await Cluster.Get<IJob>("sender").StartAsync("late");

        Assert.Equal("already-ended", (await Cluster.RunToEnd(Cluster.Get<IJob>("sender"))).Error?.Code);
        await WaitUntilParkedAsync();
    }

    [Fact]
    public async Task EventAndDelayedSignal_AfterTheEnd_AreDropped()
    {
        await StartAsync(run =>
        {
            if (run.Input == "publish")
            {
                run.Context.Publish("event", new Delivered("post"), Key);
            }

            return Task.FromResult("done");
        });

        await Cluster.SendAsync(messages => messages.To<IJob>(Key).SendAfter(TimeSpan.FromMinutes(1), job => job.Pay(new(1))));
        await Cluster.Get<IJob>("publisher").StartAsync("publish");
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        await WaitUntilAsync(() => IsLogged("Signal dropped", "'pay'") && IsLogged("Signal dropped", "'onDelivered'"));
        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any());
    }

    [Fact]
    public async Task Child_EndsAfterItsParent_ParksNothing()
    {
        await StartCaseAsync(async run => run.Input == "child"
            ? $"{(await run.Context.ReceiveAsync<Payment>("payment")).Cents}"
            : await run.Context.To<IJob>(Key).RunAsync("child", "child"));
        await Cluster.WaitUntilIdleAsync();
        await Case.TerminateAsync();

        await Job.Pay(new(1));

        Assert.Equal("1", await CompleteAsync());
        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any());
    }

    private Task WaitUntilParkedAsync() =>
        WaitUntilAsync(() => Cluster.Database.Tables.AllMail.ToArray() is [({ Key: Key }, { State: Storage.WorkState.Failed })]);
}
