namespace Mesh.Services;

/// <summary>Work that runs on a node outside its requests, and that must end before the node's keys stop.</summary>
internal interface IDrainParticipant
{
    /// <summary>Called when the drain begins. Completes when the keys of this node may stop.</summary>
    /// <param name="timeLeft">How long the keys of this node continue to take requests, at most.</param>
    /// <param name="cancellationToken">Cancelled when the drain has timed out.</param>
    Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken);

    /// <summary>Sends what is still in memory. Called after the node has left the rings, shortly before its connections close.</summary>
    Task FlushAsync() => Task.CompletedTask;
}
