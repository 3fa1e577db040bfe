using System.Text;
using Mesh.Background;
using Mesh.Storage;

namespace Mesh.Tests.Background;

public sealed class WorkRowTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DurableKey Key = new("account", "anna");
    private static readonly StoredMessage Message = new(1, "add", [.. """{"n":1}"""u8]);

    [Theory]
    [InlineData("Queued", null, "Queued")]
    [InlineData("New", null, "Queued")]
    [InlineData("New", 1, "Scheduled")]
    [InlineData("Scheduled", 1, "Scheduled")]
    [InlineData("Scheduled", 0, "Queued")]
    [InlineData("Retrying", 1, "Retrying")]
    [InlineData("Retrying", 0, "Queued")]
    [InlineData("Running", 0, "Running")]
    [InlineData("Failed", null, "Failed")]
    public void GetState_StoredStateAndDueTime_ReturnsTheVisibleState(string stored, int? dueInSeconds, string expected)
    {
        var row = new WorkRow(Key, Message with { State = Enum.Parse<WorkState>(stored), Due = Now + (dueInSeconds * TimeSpan.FromSeconds(1)) });

        Assert.Equal(expected, $"{row.GetState(Now)}");
    }

    [Fact]
    public void Tries_RowWasRunningBeforeItsTake_CountsACrash()
    {
        var tried = Message with { Failures = 2, Crashes = 1 };

        Assert.Equal(new(2, 1), new WorkRow(Key, tried).Tries);
        Assert.Equal(new(2, 2), new WorkRow(Key, tried with { State = WorkState.Running }).Tries);
        Assert.Equal(MessageTries.Forbidden, new WorkRow(Key, tried with { IsRefused = true }).Tries);
    }

    [Fact]
    public void Call_EnvelopeHasTheExactDueTime_PrefersItToTheColumn()
    {
        var delayed = Message with { ScheduledFor = Now };
        var exact = delayed with { Envelope = [.. """{"due":"2030-01-01T00:00:00.0000001+00:00"}"""u8] };

        Assert.Equal(Now, new WorkRow(Key, delayed).Call?.Delay?.Until);
        Assert.Equal(Now.AddTicks(1), new WorkRow(Key, exact).Call?.Delay?.Until);
    }

    [Fact]
    public void Call_EditedEnvelope_IsOnlyDisplayed()
    {
        var row = new WorkRow(Key, Message with { Envelope = [.. """{"context":[]}"""u8] });

        Assert.Null(row.Call);
        Assert.Equal(("add", Message.Body), (row.DisplayedCall.Method, row.DisplayedCall.Arguments));
    }

    [Fact]
    public void Error_OperatorHasRetriedTheRow_KeepsTheEarlierFailures()
    {
        var row = new WorkRow(Key, Message with { Failures = 1, Error = WorkRow.WriteError(new("why") { AllFailures = 4 }) });

        Assert.Equal(("why", 3), (row.Error?.Summary, row.FailuresBeforeRetry));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("[]")]
    [InlineData("null")]
    public void Error_EditedColumn_IsNull(string error) => Assert.Null(new WorkRow(Key, Message with { Error = Encoding.UTF8.GetBytes(error) }).Error);
}
