using Mesh.Keys;
using Mesh.Tests.Background;

namespace Mesh.Tests.Keys;

/// <summary>What methods that only read see while a commit of their key is under way.</summary>
public sealed class ReadRulesTests : IAsyncLifetime
{
    private MailRig _rig = null!;
    private Account _a = null!;
    private TaskCompletionSource? _answer; // the one that is held up

    public async Task InitializeAsync()
    {
        _rig = await MailRig.StartAsync();
        _a = _rig.Activate("a");
    }

    public async Task DisposeAsync()
    {
        _answer?.TrySetResult();
        await _rig.DisposeAsync();
    }

    [Theory]
    [InlineData(true, false, 0.9, true)] // a quick one costs readers nothing
    [InlineData(true, false, 1.0, false)]
    [InlineData(true, true, 0.0, false)] // its receiver may have the message
    [InlineData(false, true, 9.0, true)] // it waits for a store that is out of reach
    public void TheStateBeforeACommitIsShownOnlyWhileNobodyCanHaveSeenMore(bool mayBeSeen, bool sendsMessages, double seconds, bool isShown) =>
        Assert.Equal(isShown, ReadRules.MaySeeStateBefore(mayBeSeen, sendsMessages, TimeSpan.FromSeconds(seconds)));

    [Fact]
    public async Task MoneyThatHasArrivedIsNotSeenAtItsSenderAnyMore()
    {
        await _a.Ask("show");
        var (stored, answer) = HoldUpAnswers();
        var paying = Task.Run(() => _a.Ask("transfer", """{"to":"b","cents":1}"""));
        await stored;
        var reading = _a.Ask("show");
        Assert.False(reading.IsCompleted);

        answer.SetResult();
        Assert.Equal("\"-1:\"", await reading);
        await paying;
    }

    [Theory]
    [InlineData("transfer", """{"to":"b","cents":1}""", "\"-1:\"")]
    [InlineData("deposit", """{"cents":1}""", "\"1: 1\"")]
    public async Task WhileTheAnswerToACommitIsLateTheStoreIsAsked(string method, string arguments, string balance)
    {
        await _a.Ask("show");
        var (stored, answer) = HoldUpAnswers();
        var changing = Task.Run(() => _a.Ask(method, arguments));
        await stored;
        _rig.Clock.Advance(ReadRules.LongCommit);
        var reading = _a.Ask("show");
        _rig.Clock.Advance(ReadRules.LongCommit);

        Assert.Equal(balance, await reading);
        Assert.False(changing.IsCompleted);
        answer.SetResult();
        await changing;
        Assert.Equal(balance, await _a.Ask("show"));
    }

    /// <summary>Lets the next commit take place, and its answer wait.</summary>
    private (Task Stored, TaskCompletionSource Answer) HoldUpAnswers()
    {
        var (stored, answer) = (new TaskCompletionSource(), _answer = new TaskCompletionSource());
        _rig.Database.AfterCommit = () =>
        {
            stored.TrySetResult();
            return answer.Task;
        };
        return (stored.Task, answer);
    }
}
