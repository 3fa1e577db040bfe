using Mesh.Contracts;
using Mesh.Keys;

namespace Mesh.Tests.Keys;

public sealed class CommitDecisionTests
{
    [Theory]

    // A change is always committed. Its reply is stored if the call has an ID.
    [InlineData("started changed", Reason.None, "Commit None")]
    [InlineData("started changed id", Reason.None, "Commit Change")]
    [InlineData("started changed id repeated", Reason.None, "Commit Change")]
    [InlineData("started changed id unstorable", Reason.None, "Commit None")]
    [InlineData("started changed timer", Reason.None, "Commit None")]

    // A refusal with changes: the activation hook has made them.
    [InlineData("started changed id", Reason.Unprocessable, "Commit NoChange")]
    [InlineData("started changed", Reason.Unprocessable, "Commit None")]

    // Without a change, only a call that may have run before stores its reply.
    [InlineData("started", Reason.None, "VerifyState None")]
    [InlineData("started id", Reason.None, "VerifyState None")]
    [InlineData("started repeated", Reason.None, "VerifyState None")]
    [InlineData("started id repeated", Reason.None, "Commit NoChange")]
    [InlineData("started id repeated unstorable", Reason.None, "VerifyState None")]
    [InlineData("started id", Reason.Unprocessable, "VerifyState None")]
    [InlineData("started id repeated", Reason.Unprocessable, "Commit NoChange")]
    [InlineData("started id repeated context", Reason.Forbidden, "Commit NoChange")]
    [InlineData("started timer", Reason.None, "None None")]

    // A call that is turned away before its method starts does not use up its ID.
    [InlineData("id repeated", Reason.Forbidden, "VerifyState None")]
    [InlineData("id repeated", Reason.Unauthenticated, "VerifyState None")]
    [InlineData("id repeated context", Reason.Unprocessable, "VerifyState None")]
    [InlineData("id repeated", Reason.Malformed, "Commit NoChange")]
    [InlineData("id repeated context", Reason.None, "Commit NoChange")]
    public void Decide_Facts_MatchesTheTruthTable(string facts, Reason reason, string expected)
    {
        var words = facts.Split(' ').ToHashSet(StringComparer.Ordinal);
        var decision = CommitDecision.Decide(new()
        {
            Kind = words.Remove("timer") ? RequestKind.Timer : RequestKind.Call,
            HasStarted = words.Remove("started"),
            IsChanged = words.Remove("changed"),
            Reason = reason,
            IsReplyStorable = !words.Remove("unstorable"),
            HasContext = words.Remove("context"),
            HasId = words.Remove("id"),
            MayHaveRun = words.Remove("repeated"),
        });

        Assert.Empty(words);
        Assert.Equal(expected, $"{decision.Action} {decision.Reply}");
    }
}
