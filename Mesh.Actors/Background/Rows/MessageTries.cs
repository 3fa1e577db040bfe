using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The attempts that were made to run a message, a job or a reminder.</summary>
/// <param name="Failures">The number of attempts in which the method failed and the node kept running.</param>
/// <param name="UnknownEnds">
/// The number of attempts that may have started, and have no recorded outcome. Each may have crashed its process.
/// </param>
internal readonly record struct MessageTries(int Failures, int UnknownEnds)
{
    /// <summary>The attempts of a message that was refused. Such a message is parked, and does not block its mailbox.</summary>
    public static MessageTries Forbidden { get; } = new(Failures: 1, UnknownEnds: 0) { IsForbidden = true };

    /// <summary>Whether this is <see cref="Forbidden"/>.</summary>
    public bool IsForbidden { get; private init; }

    /// <summary>The total number of attempts.</summary>
    public int All => Failures + UnknownEnds;

    /// <summary>Returns the write that stores these attempts.</summary>
    public RowUpdate ToUpdate(WorkState state, DateTimeOffset? due) => new(state, Failures, UnknownEnds, due) { IsRefused = IsForbidden };
}
