using Akka.Persistence.Sql.Journal.Types;
using Mesh.Keys;

namespace Mesh.AkkaJournal;

/// <summary>An event that a method has appended.</summary>
/// <param name="Payload">What the method has passed.</param>
/// <param name="Row">The serialized event; null in a test cluster without PostgreSQL.</param>
internal readonly record struct JournalEvent(object Payload, JournalRow? Row);

/// <summary>Where a node's services store the events of one journal.</summary>
/// <param name="Plugin">Null in a test cluster without PostgreSQL.</param>
/// <param name="Fake">Receives the committed events if there is no plugin.</param>
internal sealed record JournalLink(SqlPlugin? Plugin, FakeAkkaJournal? Fake)
{
    public JournalEvent Serialize(string persistenceId, object payload) => new(payload, Plugin?.Serialize(persistenceId, payload));

    /// <param name="key">The working copy of the key.</param>
    /// <param name="events">The events of one call.</param>
    /// <param name="firstSequenceNumber">The number of the first event.</param>
    /// <param name="followsOwnEvent">Whether the key has appended the journal's last event.</param>
    public void AddToCommit(KeyState key, List<JournalEvent> events, long firstSequenceNumber, bool followsOwnEvent)
    {
        if (Plugin is null)
        {
            key.AfterCommit(() => Fake?.Append(events.Select(one => one.Payload)));
            return;
        }

        var writerId = followsOwnEvent ? null : Guid.NewGuid().ToString("N"); // used only if the last writer's ID cannot continue
        foreach (var (index, (_, row)) in events.Index())
        {
            (row!.SequenceNumber, row.WriterUuid) = (firstSequenceNumber + index, writerId);
            ((IKeyJournal)key).AddRow(new JournalTables.EventRow(Plugin.Tables, row));
        }
    }
}
