using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.Storage.Sqlite;
using Mesh.Transport;

namespace Mesh.TypedServices;

/// <summary>A store that all nodes of this process share. It is open for as long as one of them uses it. Thread-safe.</summary>
internal sealed class SharedStore
{
    private static readonly SemaphoreSlim Opening = new(1, 1);
    private static readonly Dictionary<Place, SharedStore> Open = [];

    private readonly Place _place;
    private int _users;

    private SharedStore(Place place, StateStore store) => (_place, Store) = (place, store);

    public StateStore Store { get; }

    /// <summary>Lets one node have a store that is open.</summary>
    public static SharedStore Of(StateStore store) => new(default, store) { _users = 1 };

    /// <summary>Opens a store, or joins the nodes that have it open.</summary>
    /// <param name="options">Which store.</param>
    /// <param name="safeguards">Which guards are on.</param>
    /// <param name="mustExist">Whether a store that no node has used is refused, instead of being created.</param>
    /// <param name="giveUp">Ends the attempts to reach it.</param>
    /// <exception cref="StoreRefusedException">It can't be used.</exception>
    /// <exception cref="StoreUnavailableException">It could not be reached in time.</exception>
    /// <exception cref="OperationCanceledException">Another node of this process is still opening one.</exception>
    public static async Task<SharedStore> JoinAsync(
        StateOptions options, StoreSafeguards safeguards, bool mustExist, CancellationToken giveUp)
    {
        var isFile = options.Kind == StateStoreKind.Sqlite;
        var place = new Place(options.Kind, isFile ? Path.GetFullPath(options.Location) : options.Location, Syncs: !options.IsDefault)
        {
            Access = options.Access,
        };
        if (mustExist && isFile && !File.Exists(Path.Combine(place.Location, "state.db")))
        {
            throw new StoreRefusedException($"there is no state.db in {options.Location}. See mesh.state.directory.");
        }

        await Opening.WaitAsync(giveUp).ConfigureAwait(false);
        try
        {
            if (!Open.TryGetValue(place, out var shared))
            {
                IStateDatabase database = isFile
                    ? new SqliteDatabase(place.Location, safeguards, place.Syncs)
                    : new PostgresDatabase(place.Location, safeguards, place.Access) { MustExist = mustExist };
                Open[place] = shared = new(
                    place,
                    await StateStore.OpenAsync(database, new StoreOptions { Together = PostponedWrites.Run }, giveUp)
                        .ConfigureAwait(false));
            }

            shared._users++;
            return shared;
        }
        finally
        {
            Opening.Release();
        }
    }

    /// <summary>Closes the store if no other node uses it.</summary>
    public async Task LeaveAsync()
    {
        await Opening.WaitAsync().ConfigureAwait(false);
        try
        {
            if (--_users == 0)
            {
                Open.Remove(_place);
                await Store.DisposeAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            Opening.Release();
        }
    }

    private readonly record struct Place(StateStoreKind Kind, string Location, bool Syncs)
    {
        public PostgresAccess? Access { get; init; }
    }
}
