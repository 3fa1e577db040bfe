using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Keys;

public sealed class StoredCallTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void ToMessage_CallCanReplaceOrCancel_IsNew()
    {
        var plain = new StoredCall("add", [.. "{}"u8]);
        var delayed = plain with { Delay = new(Noon) };
        var job = plain with { Kind = WorkKind.Job };

        Assert.Equal([WorkState.Queued, WorkState.Scheduled], GetStates(plain, delayed));
        Assert.Equal([WorkState.Queued, WorkState.Queued], GetStates(job, job with { Label = "nightly" }));
        Assert.Equal(
            [WorkState.New, WorkState.New, WorkState.New],
            GetStates(delayed with { Label = "a" }, job with { HasChosenId = true }, StoredCall.CreateCancellation(CancellationMethods.Job)));

        static IEnumerable<WorkState> GetStates(params StoredCall[] calls) => calls.Select(call => call.ToMessage(new("account", "anna")).State);
    }

    [Fact]
    public void AStoredRefusalKeepsItsCallerReasonAndDetails()
    {
        var caller = Guid.NewGuid();

        var stored = StoredReplyFormat.Write(Reply.Refusal(Reason.Forbidden, "forbidden: Nö.", "{}"u8.ToArray()), caller);
        var read = StoredReplyFormat.Read(stored);

        Assert.Equal((caller, Reason.Forbidden, "forbidden: Nö."), (StoredReplyFormat.ReadCaller(stored), read.Reason, read.Detail));
        Assert.Equal("{}"u8.ToArray(), read.Payload.ToArray());
        Assert.Equal([0, (byte)'1'], StoredReplyFormat.Write(Reply.With("1"u8.ToArray())));
    }
}
