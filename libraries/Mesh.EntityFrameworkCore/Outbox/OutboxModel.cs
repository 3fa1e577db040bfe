using System.Data.Common;
using System.Text;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Maps the view <c>mesh_outbox</c> as an entity that is excluded from migrations.</summary>
/// <remarks>
/// The entity is added after <c>OnModelCreating</c>, so that an application's loop over all entities cannot rename it or add columns. It is
/// a property bag, because lazy-loading proxies accept no internal class.
/// </remarks>
internal sealed class OutboxModel : IConventionSetPlugin, IModelFinalizingConvention
{
    public const string EntityName = ApplicationEntities.MessageEntity;

    /// <summary>The view as EF Core writes it. The schema is a placeholder, because a model can be built before a node starts.</summary>
    private const string PlaceholderName = $"\"{PlaceholderSchema}\".{PostgresInboxSchema.View}";

    private const string PlaceholderSchema = "$mesh";

    /// <summary>Stands for the database's ID, because a send cannot wait for the store to open.</summary>
    private static readonly object PlaceholderId = Guid.NewGuid();

    /// <summary>Replaces the placeholders in a command of <c>SaveChanges</c>.</summary>
    public static void Address(DbCommand command, OutboxAddress outbox)
    {
        var view = $"{outbox.Schema}.{PostgresInboxSchema.View}";
        command.CommandText = command.CommandText.Replace(PlaceholderName, view, StringComparison.Ordinal);
        foreach (DbParameter parameter in command.Parameters)
        {
            if (PlaceholderId.Equals(parameter.Value))
            {
                parameter.Value = outbox.DatabaseId;
            }
        }
    }

    public static Dictionary<string, object> CreateRow(OutgoingMessage message) => new()
    {
        ["id"] = message.Id!.Value,
        ["database_id"] = PlaceholderId,
        ["service"] = message.To.Service,
        ["key"] = message.To.Key,
        ["method"] = message.Method,
        ["args"] = Encoding.UTF8.GetString(message.Body),
        ["kind"] = RowSql.ToText(message.Kind),
        ["state"] = RowSql.ToText(message.State),
        ["name"] = message.Label!,
        ["due"] = message.Due?.ToUniversalTime()!,
        ["envelope"] = message.Envelope is { } envelope ? Encoding.UTF8.GetString(envelope) : null!,
    };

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
        entity.SetPrimaryKey(AddColumn(entity, "id", typeof(Guid), "uuid"));
        AddColumn(entity, "database_id", typeof(Guid), "uuid");
        AddColumn(entity, "service", typeof(string), "text");
        AddColumn(entity, "key", typeof(string), "text");
        AddColumn(entity, "method", typeof(string), "text");
        AddColumn(entity, "args", typeof(string), "json");
        AddColumn(entity, "kind", typeof(string), "text");
        AddColumn(entity, "state", typeof(string), "text");
        AddColumn(entity, "name", typeof(string), "text").IsNullable = true;
        AddColumn(entity, "due", typeof(DateTimeOffset?), "timestamp with time zone").IsNullable = true;
        AddColumn(entity, "envelope", typeof(string), "json").IsNullable = true;
    }

    private static IMutableProperty AddColumn(IMutableEntityType entity, string name, Type type, string columnType)
    {
        var property = entity.AddIndexerProperty(name, type);
        property.SetColumnName(name);
        property.SetColumnType(columnType);
        property.IsNullable = false;
        property.ValueGenerated = ValueGenerated.Never;

        // ConfigureConventions may have set these for all properties of the type.
        property.SetMaxLength(null);
        property.SetValueConverter((ValueConverter?)null);
        property.SetProviderClrType(null);
        return property;
    }
}
