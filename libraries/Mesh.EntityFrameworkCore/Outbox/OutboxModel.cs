using Mesh.EntityFrameworkCore.Tables;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;
using Microsoft.EntityFrameworkCore.Update;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Maps a message as an entity that has only an ID, and is excluded from migrations. <see cref="OutboxBatches"/> writes it.</summary>
/// <remarks>
/// The entity is added after <c>OnModelCreating</c>, so that an application's loop over all entities cannot rename it or add columns. It is
/// a property bag, because lazy-loading proxies accept no internal class.
/// </remarks>
internal sealed class OutboxModel : IConventionSetPlugin, IModelFinalizingConvention
{
    public const string EntityName = ApplicationEntities.MessageEntity;

    private const string IdProperty = "id";

    /// <summary>A member of the entity that is no property of the model.</summary>
    private const string MessageMember = "message";

    /// <summary>No database has this schema, so a save fails if EF Core writes the entity itself.</summary>
    private const string PlaceholderSchema = "$mesh";

    public static Dictionary<string, object> CreateRow(OutgoingMessage message) =>
        new() { [IdProperty] = message.Id!.Value, [MessageMember] = message };

    public static OutgoingMessage GetMessage(IUpdateEntry entry) =>
        (OutgoingMessage)((Dictionary<string, object>)entry.ToEntityEntry().Entity)[MessageMember];

    public ConventionSet ModifyConventions(ConventionSet conventionSet)
    {
        conventionSet.ModelFinalizingConventions.Insert(0, this); // the other conventions must see the entity
        return conventionSet;
    }

    public void ProcessModelFinalizing(IConventionModelBuilder modelBuilder, IConventionContext<IConventionModelBuilder> context)
    {
        // Changes through the mutable interface count as explicit, so naming conventions do not override them.
        var entity = ((IMutableModel)modelBuilder.Metadata).AddEntityType(EntityName, typeof(Dictionary<string, object>));
        entity.SetTableName(PostgresInboxSchema.View);
        entity.SetSchema(PlaceholderSchema);
        entity.SetIsTableExcludedFromMigrations(true);
        entity.SetChangeTrackingStrategy(ChangeTrackingStrategy.Snapshot);
        var id = entity.AddIndexerProperty(IdProperty, typeof(Guid));
        id.SetColumnName(IdProperty);
        id.SetColumnType("uuid");
        id.ValueGenerated = ValueGenerated.Never;

        // ConfigureConventions may have set these for all properties of the type.
        id.SetMaxLength(null);
        id.SetValueConverter((ValueConverter?)null);
        id.SetProviderClrType(null);
        entity.SetPrimaryKey(id);
    }
}
