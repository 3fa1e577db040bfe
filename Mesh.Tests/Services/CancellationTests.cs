using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;

namespace Mesh.Tests.Services;

/// <summary>What happens on a node to requests whose callers no longer wait.</summary>
public sealed class CancellationTests : HandlerTest
{
    [Fact]
    public async Task ACancellationReachesTheHandlerThatRuns()
    {
        var hosts = Hosts();
        Accept(hosts, 1, "obey");
        hosts.Cancel(Answers, 1);

        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(1)).Reason);
        Assert.Equal(0, Running.Count);
        Assert.Empty(Log.Lines);
    }

    [Fact]
    public async Task Cancel_OneRequest_DoesNotAffectOtherRequests()
    {
        var hosts = Hosts();
        Accept(hosts, 1, "obey");
        Accept(hosts, 2, "obey");
        hosts.Cancel(Answers, 1);
        await Answers.AnswerTo(1);
        Accept(hosts, 3, "obey");

        Assert.False(Answers.IsAnswered(2));
        Assert.False(Answers.IsAnswered(3));
        Handler.Release();
        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(2)).Outcome);
        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(3)).Outcome);
    }

    [Fact]
    public async Task Cancel_LaterRequest_DoesNotCancelTheTokenOfAnEndedRequest()
    {
        var hosts = Hosts();
        Accept(hosts, 1, "return");
        await Answers.AnswerTo(1);
        Accept(hosts, 2, "obey");

        hosts.Cancel(Answers, 2);

        await Answers.AnswerTo(2);
        Assert.Equal([false, true], Handler.Tokens.Select(token => token.IsCancellationRequested));
    }

    [Fact]
    public async Task Cancel_WaitingRequest_PreventsItsStart()
    {
        var hosts = Hosts(concurrency: 1);
        Accept(hosts, 1, "obey");
        Accept(hosts, 2, "obey");
        hosts.Cancel(Answers, 2);
        Handler.Release();

        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(1)).Outcome);
        var dropped = await Answers.AnswerTo(2);
        Assert.Equal((Outcome.Rejected, Reason.Cancelled), (dropped.Outcome, dropped.Reason));
        Assert.Equal(1, Handler.Began);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("an id")]
    public async Task ACancellationThatOvertakesItsRequestIsNotLost(string? requestId)
    {
        var hosts = Hosts();
        hosts.Cancel(Answers, 1);
        Accept(hosts, 1, "obey", requestId: requestId);

        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(1)).Reason);
        Assert.Equal(0, Handler.Began);
    }

    [Fact]
    public async Task Cancel_WhileTheHandlerStarts_IsNotLost()
    {
        var hosts = Hosts();
        Handler.OnBegin = () => hosts.Cancel(Answers, 1); // it runs, but is not registered yet
        Accept(hosts, 1, "obey");

        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(1)).Reason);
    }

    [Fact]
    public void ACancellationOfWhatHasEndedIsForgottenInTime()
    {
        var hosts = Hosts();
        hosts.Cancel(Answers, 1);
        Clock.Advance(TimeSpan.FromSeconds(30));
        hosts.Sweep(Clock.Monotonic());

        Assert.False(Running.TakeEarlyCancellation(Answers, 1));
    }

    [Fact]
    public async Task TheDeadlineCancelsToo()
    {
        var hosts = Hosts();
        Accept(hosts, 1, "obey", seconds: 1);
        hosts.Sweep(Clock.Monotonic());
        Assert.False(Answers.IsAnswered(1));
        Pass(hosts, TimeSpan.FromSeconds(1));

        Assert.Equal(Reason.DeadlineExceeded, (await Answers.AnswerTo(1)).Reason);
    }

    [Fact]
    public async Task TheNodesStopCancelsWhatRunsAndWhatBegins()
    {
        var hosts = Hosts();
        Accept(hosts, 1, "obey");
        hosts.Stop();
        Accept(hosts, 2, "obey");

        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(1)).Reason);
        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(2)).Reason);
    }

    [Fact]
    public async Task AnIdThatRunsTwiceIsCancelledWhenNobodyWaits()
    {
        var hosts = Hosts();
        Accept(hosts, 1, "obey", requestId: "an id");
        Accept(hosts, 2, "obey", requestId: "an id");
        hosts.Cancel(Answers, 1);
        Assert.Equal(1, Running.Count);
        Assert.False(Answers.IsAnswered(2));
        hosts.Cancel(Answers, 2);

        await Eventually.Async(() => Running.Count == 0, () => "it runs", Patience);
        Assert.Equal(1, Handler.Began);
        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(2)).Reason);
    }

    [Fact]
    public async Task ARunThatWaitsIsWantedAgainByWhoJoinsIt()
    {
        var hosts = Hosts(concurrency: 1);
        Accept(hosts, 1, "obey");
        Accept(hosts, 2, "at once", requestId: "an id");
        hosts.Cancel(Answers, 2);
        Accept(hosts, 3, "at once", requestId: "an id");
        Handler.Release();

        Assert.Equal(Reason.Cancelled, (await Answers.AnswerTo(2)).Reason);
        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(3)).Outcome);
        Assert.Equal(0, Running.EarlyCancellations);
    }

    [Fact]
    public async Task WithoutTheTableAnIdRunsTwice()
    {
        var hosts = Hosts(dedup: false);
        Accept(hosts, 1, "at once", requestId: "an id");
        Accept(hosts, 2, "at once", requestId: "an id");

        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(2)).Outcome);
        Assert.Equal(2, Handler.Began);
    }

    [Fact]
    public async Task DrainingHandsBackWhatWaitsAndFinishesWhatRuns()
    {
        var host = NewHost(concurrency: 1);
        var hosts = new ServiceHosts([host], Running);
        Accept(hosts, 1, "obey");
        Accept(hosts, 2, "at once");
        var drained = host.DrainAsync(CancellationToken.None);
        Accept(hosts, 3, "at once");

        Assert.Equal(Reason.Draining, (await Answers.AnswerTo(2)).Reason);
        Assert.Equal(Reason.Draining, (await Answers.AnswerTo(3)).Reason);
        Assert.False(drained.IsCompleted);
        Handler.Release();
        await drained.WaitAsync(Patience);
        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(1)).Outcome);
        Assert.Equal(0, host.Pending);
    }

    [Fact]
    public async Task AHostWithNothingToDoHasDrainedAtOnce() =>
        await NewHost(concurrency: 1).DrainAsync(CancellationToken.None).WaitAsync(Patience);

    [Fact]
    public async Task ADrainThatTakesTooLongSaysSo()
    {
        var host = NewHost(concurrency: 1);
        Accept(new ServiceHosts([host], Running), 1, "ignore");
        using var patience = new CancellationTokenSource();
        var drained = host.DrainAsync(patience.Token);
        await patience.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => drained);
        Assert.Equal(1, host.Pending);
        Handler.Release();
    }
}
