namespace Mesh.Primitives;

/// <summary>The rules for calls that share a commit. A test can switch each one off through <see cref="Safeguards"/>.</summary>
[Flags]
internal enum BatchRule
{
    None = 0,

    /// <summary>A refusal, an exception and the result of a call without changes wait for the commit of the earlier calls.</summary>
    HoldAnswers = 1 << 0,

    /// <summary>If the store refuses a shared commit, only a call that is at fault fails.</summary>
    SeparateAfterRefusal = 1 << 1,

    /// <summary>A batch has at most one attempt of a call.</summary>
    OneAttempt = 1 << 2,

    /// <summary>A method's own calls wait for the commit of the earlier calls.</summary>
    CommitBeforeCalls = 1 << 3,

    /// <summary>A slow method does not hold back the commit of the earlier calls.</summary>
    LimitTime = 1 << 4,

    /// <summary>A call that is about to time out does not share a commit with calls that have time.</summary>
    SimilarDeadlines = 1 << 5,
}
