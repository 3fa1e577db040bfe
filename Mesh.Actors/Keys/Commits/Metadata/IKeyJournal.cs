using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>A <see cref="KeyState"/> whose commit can append to an Akka.NET journal. Requires <see cref="ServiceNeeds.Collections"/>.</summary>
internal interface IKeyJournal
{
    /// <summary>Null until the key uses the journal. The position outlasts the key's deletion, as the events do.</summary>
    JournalPosition? JournalPosition { get; set; }

    void AddRow(AddedRow row);

    /// <summary>Returns a function that reports whether the state or a collection has changed since this call.</summary>
    Func<bool> WatchChanges();

    /// <summary>See <see cref="StateStore.ReadNumberAsync"/>. A failure ends the call as a failed read of a collection does.</summary>
    /// <exception cref="EntryReadException">The store could not be reached, or has another version of the key.</exception>
    Task<long> ReadNumberAsync(string expression, string argument, CancellationToken cancellationToken);
}
