using Mesh.AkkaJournal;

namespace Mesh;

/// <summary>Connects services to the journal of Akka.Persistence.Sql.</summary>
public static class AkkaJournalExtensions
{
    /// <summary>Lets a service take <see cref="IAkkaJournal"/>, and append events in the commit of its key.</summary>
    /// <remarks>
    /// Configure the journal in <c>ConfigureAkka</c>, in the PostgreSQL database that stores Mesh's state. With any other journal or store,
    /// the start of a node that offers the service fails with a <see cref="MeshConfigurationException"/>.
    /// </remarks>
    /// <typeparam name="TContract">The contract of the service.</typeparam>
    /// <param name="mesh">The node's builder.</param>
    /// <param name="getPersistenceId">Returns the <c>PersistenceId</c> of a key. Each key needs its own, which must never change.</param>
    /// <param name="journalPluginId">The actor's <c>JournalPluginId</c>; null for the default journal.</param>
    public static MeshBuilder AddJournal<TContract>(this MeshBuilder mesh, Func<string, string> getPersistenceId, string? journalPluginId = null)
        where TContract : class
    {
        ArgumentNullException.ThrowIfNull(mesh);
        ArgumentNullException.ThrowIfNull(getPersistenceId);
        if (mesh.Features.Find<JournalFeature>() is not { } feature)
        {
            feature = new(mesh);
            mesh.AddFeature(feature).Extensions.Add(feature);
        }

        feature.Services[typeof(TContract)] = (getPersistenceId, journalPluginId ?? "");
        return mesh;
    }
}
