using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Journal.Dao;
using Akka.Persistence.Sql.Journal.Types;

namespace Mesh.AkkaJournal;

/// <summary>Turns events into the rows that one configured Akka.Persistence.Sql journal would write for them. Thread-safe.</summary>
internal sealed class SqlPlugin(ActorSystem system, JournalConfig config, EventAdapters adapters, JournalTables tables, TimeProvider clock)
{
    private readonly ByteArrayJournalSerializer _serializer = new(config, system.Serialization, config.PluginConfig.TagSeparator, writerUuid: null);

    public JournalTables Tables => tables;

    /// <summary>Returns a row that lacks only its sequence number and its writer.</summary>
    public JournalRow Serialize(string persistenceId, object payload)
    {
        var adapted = adapters.Get(payload.GetType()).ToJournal(payload);
        return _serializer.Serialize(new Persistent(adapted, persistenceId: persistenceId), clock.GetUtcNow().UtcTicks).Get();
    }
}
