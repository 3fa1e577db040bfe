namespace Mesh.Faults.Overload;

/// <summary>One attempt of a call. The times are seconds on the clock of the load.</summary>
internal readonly record struct CallAttempt(int Number, double SentAt, double EndedAt, Outcome Outcome, Reason Reason)
{
    internal bool IsReplied => Outcome == Outcome.Replied;

    internal bool IsOverloaded => Outcome == Outcome.Rejected && Reason == Reason.Overloaded;
}
