using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Services;
using Mesh.TypedServices;

namespace Mesh.Tests.Keys;

/// <summary>Which calls the queue of a stored wallet with 100 cents rejects.</summary>
public sealed class StoredQueueTests
{
    private const string Cycle = "Rejected CallCycle";

    [Theory]
    [InlineData(SharedCommits.On)]
    [InlineData(SharedCommits.Off)]
    public async Task Calls_DatabasePausesForThreeSeconds_AreNotRejected(SharedCommits setting)
    {
        await using var rig = await BatchRig.StartAsync(setting: setting);
        var answers = (await rig.QueueAsync()).ToList();
        var database = rig.StopDatabase();
        rig.First.Release();
        await database.Reached;
        for (var call = 0; call < 30; call++)
        {
            answers.Add(rig.Call("add 1"));
            rig.Clock.Advance(TimeSpan.FromMilliseconds(100));
            Sweep(rig, 1);
        }

        database.Release();

        Assert.Equal(Enumerable.Range(101, 31).Select(cents => $"{cents}"), await Task.WhenAll(answers));
    }

    [Theory]
    [InlineData(SharedCommits.On)]
    [InlineData(SharedCommits.Off)]
    public async Task LateCall_WhileTheKeyIsOverloaded_IsRejectedAndDoesNotRun(SharedCommits setting)
    {
        await using var rig = await BatchRig.StartAsync(setting: setting);
        var answers = await rig.QueueAsync("export");
        for (var check = 0; check <= OverloadRule.RisesUntilOverloaded; check++)
        {
            rig.Clock.Advance(OverloadRule.CheckInterval);
            rig.Activation.OnTurnedAway();
            rig.Activation.OnRunEnded(isAnswered: false);
        }

        var recent = rig.Call("add 5");
        Sweep(rig, 1);
        rig.First.Release();

        Assert.Equal(["101", "Rejected Overloaded", "106"], await Task.WhenAll([.. answers, recent]));
        Assert.Empty(rig.Exported);
    }

    [Theory]
    [InlineData("add", true)]
    [InlineData("$report", false)]
    [InlineData("on:orders", false)]
    public async Task MayShed_EventsAndCallsOfTheEngine_AreExempt(string method, bool expected)
    {
        await using var rig = await BatchRig.StartAsync();

        Assert.Equal(expected, rig.Host.MayShed(new IncomingRequest { Payload = TypedCall.ToPayload(method, default) }));
    }

    [Theory]
    [InlineData(true, "106")]
    [InlineData(false, Cycle)]
    public async Task CallBack_DuringTheCallersCommit_RunsOnlyWithTheSafeguard(bool isOn, string expected)
    {
        var safeguards = isOn ? null : Safeguards.All.Without(Safeguard.CyclesNeedMethod);
        await using var rig = await BatchRig.StartAsync(safeguards, SharedCommits.Off);
        Task<string>? callBack = null;
        rig.OnFirst = () => callBack = rig.Call("add 5");
        var answers = await rig.QueueAsync();
        var database = rig.StopDatabase();
        rig.First.Release();
        await database.Reached;

        Sweep(rig, CallCycle.SweepsWhileSynchronous);
        database.Release();

        Assert.Equal(("101", expected), (await answers[0], await callBack!));
    }

    [Theory]
    [InlineData(CallCycle.SweepsWhileSynchronous - 1, 0, "106")]
    [InlineData(CallCycle.SweepsWhileSynchronous, 0, Cycle)]
    [InlineData(0, CallCycle.SweepsWhileSynchronous, Cycle)]
    public async Task CallBack_WhileTheMethodRuns_IsACycleUnlessTheMethodIsOnlyDelayed(int beforeAwait, int afterAwait, string expected)
    {
        await using var rig = await BatchRig.StartAsync();
        Task<string>? callBack = null;
        rig.OnFirst = () =>
        {
            callBack = rig.Call("add 5");
            Sweep(rig, beforeAwait);
        };

        var answers = await rig.QueueAsync();
        Sweep(rig, afterAwait);
        rig.First.Release();

        Assert.Equal(("101", expected), (await answers[0], await callBack!));
    }

    private static void Sweep(BatchRig rig, int count)
    {
        for (var sweep = 0; sweep < count; sweep++)
        {
            rig.Host.Sweep(rig.Host.Now);
        }
    }
}
