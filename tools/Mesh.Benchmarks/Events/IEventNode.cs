using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Events;

/// <summary>A node that publishes events, and has listeners. Thread-safe once it is ready.</summary>
internal interface IEventNode : IContenderNode
{
    /// <summary>What has come to this process.</summary>
    EventTally Tally { get; }

    /// <summary>Adds a listener of a key that has had no events yet. It stays until the process ends.</summary>
    Task ListenAsync(string key);

    /// <summary>Publishes one event, and completes when it is accepted.</summary>
    /// <param name="key">The key of the topic, or of the stream.</param>
    /// <param name="publisher">Which of the publishers that work at the same time.</param>
    ValueTask PublishAsync(string key, int publisher);
}
