using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The entities of a context without its messages.</summary>
internal static class ApplicationEntities
{
    /// <summary>The entity of the outbox, which discards its own rows.</summary>
    public const string MessageEntity = "MeshOutboxMessage";

    public static IEnumerable<EntityEntry> GetEntries(DbContext context) =>
        context.ChangeTracker.Entries().Where(entry => entry.Metadata.Name != MessageEntity);

    /// <summary>Returns the entities that the next save would write.</summary>
    public static List<EntityEntry> GetChanges(DbContext context) =>
        [.. GetEntries(context).Where(entry => entry.State != EntityState.Unchanged)];
}
