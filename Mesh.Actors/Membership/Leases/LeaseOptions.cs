namespace Mesh.Configuration;

/// <summary>The <c>mesh.lease</c> section.</summary>
/// <param name="Duration">How long a voter's grant lasts, from when its ping was sent.</param>
/// <param name="ExitAfter">How long a node that lost its lease waits for another before its process ends.</param>
public sealed record LeaseOptions(TimeSpan Duration, TimeSpan ExitAfter)
{
    /// <summary>The duration of the read lease, from when the ping was sent that a majority of voters answered.</summary>
    internal TimeSpan ReadDuration { get; init; } = TimeSpan.FromSeconds(1.5);

    /// <summary>Whether a read from memory waits until a majority of voters has confirmed the lease after the request arrived.</summary>
    internal bool ConfirmReads { get; init; } = true;
}
