namespace Mesh.Services;

/// <summary>Work that runs on a node outside its requests, and that must end before the node's keys stop.</summary>
internal interface IDrainParticipant
{
    /// <summary>Stops taking new work at once. Completes when the remaining work has ended.</summary>
    /// <param name="timeLeft">How long the keys of this node continue to take requests, at most.</param>
    /// <param name="cancellationToken">Cancelled when the drain has timed out.</param>
    Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken);
}
