namespace Mesh.Storage;

/// <summary>The attempts that were made to run a message.</summary>
/// <remarks>
/// The attempts are stored as one number: the failures, minus 100 for each attempt with an unknown outcome. A message that was taken from
/// its mailbox has one such attempt until its outcome is stored. Releases up to 0.9.0 read a negative number as a lower count of failures.
/// </remarks>
/// <param name="Failures">The number of attempts in which the method failed and the node kept running.</param>
/// <param name="UnknownEnds">
/// The number of attempts that may have started, and have no recorded outcome. Each may have crashed its process.
/// </param>
internal readonly record struct MessageTries(int Failures, int UnknownEnds)
{
    /// <summary>The weight of an attempt with an unknown outcome in the stored number.</summary>
    public const int PerEnd = 100;

    /// <summary>The stored number of a message that is parked because it was forbidden. No count of attempts has this number.</summary>
    public const int StoredIfForbidden = PerEnd;

    /// <summary>The attempts of a message that was forbidden. Such a message is parked, and does not block its mailbox.</summary>
    public static MessageTries Forbidden { get; } = new(Failures: 1, UnknownEnds: 0) { IsForbidden = true };

    /// <summary>Whether this is <see cref="Forbidden"/>.</summary>
    public bool IsForbidden { get; private init; }

    /// <summary>The number that is stored.</summary>
    public int Stored => IsForbidden ? StoredIfForbidden : Math.Min(Failures, PerEnd - 1) - (UnknownEnds * PerEnd);

    /// <summary>The total number of attempts.</summary>
    public int All => Failures + UnknownEnds;

    /// <summary>Reads a stored number.</summary>
    public static MessageTries Of(int stored)
    {
        var ends = stored < 0 ? (PerEnd - 1 - stored) / PerEnd : 0;
        return stored == StoredIfForbidden ? Forbidden : new(stored + (ends * PerEnd), ends);
    }
}
