namespace Mesh;

/// <summary>A fake <see cref="IAkkaJournal"/>, which records events. Thread-safe.</summary>
/// <remarks>
/// Pass it to a service that a unit test creates with <c>new</c>. As a singleton of a <c>MeshTestCluster</c> whose store is in memory, it
/// receives the committed events of all keys.
/// </remarks>
public sealed class FakeAkkaJournal : IAkkaJournal
{
    private readonly Lock _lock = new();

    /// <summary>The events in their order, as the service has passed them.</summary>
    public IReadOnlyList<object> Appended { get; private set; } = [];

    /// <summary>The result of <see cref="IsAheadAsync"/> in a unit test. An append resets it. A test cluster ignores it.</summary>
    public bool IsAhead { get; set; }

    /// <inheritdoc/>
    public void Append(params IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        lock (_lock)
        {
            (Appended, IsAhead) = ([.. Appended, .. events], false);
        }
    }

    /// <inheritdoc/>
    public ValueTask<bool> IsAheadAsync(CancellationToken cancellationToken = default) => new(IsAhead);
}
