using Mesh.Membership;
using Mesh.Storage;
using Mesh.Storage.Sqlite;

namespace Mesh.TypedServices;

/// <content>Which nodes have the same store.</content>
internal sealed partial class NodeStore
{
    /// <summary>The <see cref="Id"/> of every node that uses PostgreSQL.</summary>
    public const string PostgresId = "postgres";

    private DirectoryLock? _place;
    private Tuple<MeshView, bool>? _older; // cached for one view

    /// <summary>The same for all nodes that have this store, and no others; null if state is in memory. See <see cref="Enter"/>.</summary>
    public string? Id { get; private set; }

    /// <summary>Finds out <see cref="Id"/>, by which other nodes know that this one shares their store.</summary>
    /// <exception cref="StoreRefusedException">The processes that use it don't share it with this one, or it can't be used.</exception>
    public void Enter() => Id = options.Kind switch
    {
        StateStoreKind.Memory => null,
        StateStoreKind.Sqlite => (_place ??= DirectoryLock.Take(options.Location)).Id,
        _ => PostgresId, // JoinPolicy checks that it is the same database
    };

    /// <summary>Whether some nodes of the cluster have a store, and know only an earlier version of its schema.</summary>
    private bool SeesOlderNodes()
    {
        var (now, known) = (view(), _older);
        if (known?.Item1 != (object)now)
        {
            _older = known = new(
                now,
                now.Members.Any(member => member.TablesVersion < StateStore.TablesVersion && member.Services.Any(member.StoresStateOf)));
        }

        return known.Item2;
    }

    /// <summary>
    /// Returns a node that offers the service and does not have this SQLite file; null if there is none. Keys that move to such a node
    /// would lose their state.
    /// </summary>
    public string? FindMemberWithoutStore(string service)
    {
        if (options.Kind != StateStoreKind.Sqlite || !view().Services.TryGetValue(service, out var known))
        {
            return null;
        }

        foreach (var member in known.Members.Where(member => member.Store != Id))
        {
            if (options.IsDefault && !member.StoresStateOf(service))
            {
                node.ThrottledLog.Of(service).StateKeptElsewhere(service, member.Name); // Mesh 0.6.0, and all lost their state there before
                continue;
            }

            node.ThrottledLog.Of(service).StoreNotShared(service, member.Name);
            return member.Name;
        }

        return null;
    }
}
