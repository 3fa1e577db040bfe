namespace Mesh;

/// <summary>
/// Appends events to the key's persistence ID in the journal of Akka.Persistence.Sql. Take it in the constructor of a service for which you
/// have called <see cref="AkkaJournalExtensions.AddJournal"/>.
/// </summary>
public interface IAkkaJournal
{
    /// <summary>Appends events in the method's commit. They are stored together with the key's state, or not at all.</summary>
    /// <remarks>
    /// The journal's event adapters and serializers run in this call. If an actor has written to the persistence ID since the key's last
    /// append, or before its first, the method fails, unless it has called <see cref="IsAheadAsync"/>.
    /// </remarks>
    /// <param name="events">What the actor would pass to <c>Persist</c>. An event can be a <c>Tagged</c>.</param>
    /// <exception cref="InvalidOperationException">The method is read-only, or its request has ended.</exception>
    void Append(params IEnumerable<object> events);

    /// <summary>
    /// Returns whether the journal has events that an actor has written since the key's last append, or before its first. If so, recover
    /// the state from the journal before you use it.
    /// </summary>
    /// <remarks>Once the key has appended an event, this method queries the database only after the key was loaded.</remarks>
    /// <param name="cancellationToken">Cancels the wait for the database.</param>
    ValueTask<bool> IsAheadAsync(CancellationToken cancellationToken = default);
}
