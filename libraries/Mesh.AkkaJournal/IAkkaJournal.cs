namespace Mesh;

/// <summary>
/// Appends events to the key's persistence ID in the journal of Akka.Persistence.Sql. Take it in the constructor of a service for which you
/// have called <see cref="AkkaJournalExtensions.AddJournal"/>.
/// </summary>
public interface IAkkaJournal
{
    /// <summary>Appends events in the method's commit. They are stored together with the key's state, or not at all.</summary>
    /// <remarks>
    /// The journal's event adapters and serializers run in this call. If an actor has written something that the key's state lacks,
    /// the method fails, unless it has first called <see cref="IsAheadAsync"/>.
    /// </remarks>
    /// <param name="events">What the actor would pass to <c>Persist</c>. An event can be a <c>Tagged</c>.</param>
    /// <exception cref="ArgumentException">An event is null, or a collection of your own structs.</exception>
    /// <exception cref="InvalidOperationException">The method is read-only, or its request has ended.</exception>
    void Append(params IEnumerable<object> events);

    /// <summary>
    /// Returns whether an actor has written events or a snapshot that the key's state lacks. If so, recover the state before you use it.
    /// The key has caught up when that method appends an event, or changes the state.
    /// </summary>
    /// <remarks>Once the key has caught up or appended an event, this method queries the database only after the key was loaded.</remarks>
    /// <param name="cancellationToken">Cancels the wait for the database.</param>
    /// <exception cref="InvalidOperationException">The key's persistence ID has changed, or the method has appended before it has recovered.</exception>
    ValueTask<bool> IsAheadAsync(CancellationToken cancellationToken = default);
}
