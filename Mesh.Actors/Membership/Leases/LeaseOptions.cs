namespace Mesh.Configuration;

/// <summary>
/// The lease settings (<c>mesh.lease</c>). A lease is the permission of a quorum (a majority of the voters) to run stateful requests.
/// </summary>
/// <param name="Duration">How long a voter's grant lasts, measured from the time that the node sent its ping.</param>
/// <param name="ExitAfter">How long a node that has lost its lease waits for a new lease before its process exits.</param>
internal sealed record LeaseOptions(TimeSpan Duration, TimeSpan ExitAfter)
{
    /// <summary>The duration of the read lease, from when the ping was sent that a majority of voters answered.</summary>
    internal TimeSpan ReadDuration { get; init; } = TimeSpan.FromSeconds(1.5);

    /// <summary>Whether a read from memory waits until a majority of voters has confirmed the lease after the request arrived.</summary>
    internal bool ConfirmReads { get; init; } = true;
}
