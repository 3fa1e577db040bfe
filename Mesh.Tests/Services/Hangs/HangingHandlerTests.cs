using Mesh.Services;
using Mesh.Tests.Support;

namespace Mesh.Tests.Services;

/// <summary>What happens to handlers that ignore their cancellation, and to the requests behind them.</summary>
public sealed class HangingHandlerTests : HandlerTest
{
    [Fact]
    public async Task AHandlerThatIgnoresItLosesItsPlaceAfterAQuarterOfASecond()
    {
        var hosts = Hosts(concurrency: 1);
        Accept(hosts, 1, "ignore", seconds: 1);
        Accept(hosts, 2, "at once", seconds: 9);
        Pass(hosts, TimeSpan.FromSeconds(1));
        Pass(hosts, TimeSpan.FromMilliseconds(249));
        Assert.False(Answers.IsAnswered(1));
        Pass(hosts, TimeSpan.FromMilliseconds(2)); // the fake clock rounds

        var given = await Answers.AnswerTo(1);
        Assert.Equal((Outcome.Unknown, Reason.DeadlineExceeded), (given.Outcome, given.Reason));
        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(2)).Outcome);
        Handler.Release(); // the late reply is dropped
        await Eventually.Async(() => Running.Count == 0, () => $"{Running.Count} run", Patience);
        Assert.Equal(0, Answers.AnsweredTwice);
    }

    [Fact]
    public async Task NoMoreAreGivenUpThanMayRun()
    {
        var hosts = Hosts(concurrency: 2);
        for (var i = 1; i <= 4; i++)
        {
            Accept(hosts, i, "ignore", seconds: i <= 2 ? 1 : 3);
        }

        Pass(hosts, TimeSpan.FromSeconds(1));
        Pass(hosts, RunningRequests.CancellationGrace + TimeSpan.FromMilliseconds(1));
        await Eventually.Async(() => Handler.Began == 4, () => $"{Handler.Began} began", Patience);
        Accept(hosts, 5, "at once"); // two hang and two more run, so that nobody knows when a slot will be free

        Assert.Equal(Reason.Overloaded, (await Answers.AnswerTo(5)).Reason);
        Pass(hosts, TimeSpan.FromSeconds(9));
        Assert.False(Answers.IsAnswered(3)); // it keeps its slot
        Handler.Release();
        await Eventually.Async(() => Running.Count == 0, () => $"{Running.Count} run", Patience);
        Accept(hosts, 6, "at once");
        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(6)).Outcome);
    }

    [Fact]
    public void LateHandler_NodeLacksProcessor_TheLogNamesTheProcessor()
    {
        LacksProcessor = true;
        var hosts = Hosts();
        Accept(hosts, 1, "ignore", seconds: 1);
        for (var second = 0; second < 60; second++)
        {
            Pass(hosts, TimeSpan.FromSeconds(1));
        }

        Assert.NotEmpty(Log.Lines);
        Assert.All(Log.Lines, line => Assert.StartsWith("Processor overloaded", line.Text, StringComparison.Ordinal));
        Handler.Release();
    }

    [Fact]
    public async Task OneLineTellsOfAllThatWereGivenUp()
    {
        var hosts = Hosts(concurrency: 8);
        for (var i = 1; i <= 5; i++)
        {
            Accept(hosts, i, "ignore", seconds: i);
        }

        for (var second = 0; second < 9; second++)
        {
            Pass(hosts, TimeSpan.FromSeconds(1));
        }

        Assert.Single(Log.Lines);
        Pass(hosts, TimeSpan.FromSeconds(10));
        Assert.Equal(2, Log.Lines.Count);
        Assert.StartsWith("Abandoned 4 handlers of service 's'", Log.Lines.Last().Text, StringComparison.Ordinal);
        Handler.Release();
        await Eventually.Async(() => Running.Count == 0, () => $"{Running.Count} run", Patience);
    }

    [Fact]
    public async Task WhatExpiresBehindHandlersThatHangIsAnswered()
    {
        var hosts = Hosts(concurrency: 1);
        Accept(hosts, 1, "ignore", seconds: 9);
        Accept(hosts, 2, "at once", seconds: 1);
        Pass(hosts, TimeSpan.FromSeconds(1));

        Assert.Equal(Reason.Expired, (await Answers.AnswerTo(2)).Reason);
        Handler.Release();
    }

    [Fact]
    public async Task Duplicate_OfAHangingRequest_DoesNotKeepItsSlotOccupied()
    {
        var hosts = Hosts(concurrency: 1);
        Accept(hosts, 1, "ignore", seconds: 1, requestId: "an id");
        Accept(hosts, 2, "at once", seconds: 9);
        Pass(hosts, TimeSpan.FromSeconds(1));
        Accept(hosts, 3, "ignore", seconds: 9, requestId: "an id");
        Pass(hosts, RunningRequests.CancellationGrace + TimeSpan.FromMilliseconds(2));

        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(2)).Outcome);
        Assert.Equal(Outcome.Unknown, (await Answers.AnswerTo(3)).Outcome);
        Handler.Release();
        await Eventually.Async(() => Running.Count == 0, () => $"{Running.Count} run", Patience);
    }
}
