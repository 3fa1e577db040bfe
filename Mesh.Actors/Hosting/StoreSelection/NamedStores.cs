namespace Mesh.Hosting;

/// <summary>Decides which PostgreSQL stores a test has named. Pure.</summary>
/// <remarks>A value that repeats a file of the application names nothing, because a test can pass that file to its factory.</remarks>
internal sealed class NamedStores
{
    private readonly HashSet<StoreAddress> _named;
    private readonly StoreAddress[] _ofApplication;

    /// <param name="test">The addresses that the test has supplied.</param>
    /// <param name="files">The addresses in the application's files, including the overridden addresses.</param>
    /// <param name="application">The addresses in all of the application's settings, including the overridden addresses.</param>
    public NamedStores(IEnumerable<StoreAddress> test, IEnumerable<StoreAddress> files, IEnumerable<StoreAddress> application)
    {
        _named = [.. test.Except(files)];
        _ofApplication = [.. application.Except(_named)];
    }

    /// <summary>Whether the test has named a store. In a database of the test alone, code may add the role or the schema.</summary>
    public bool HasStore(StoreAddress store) =>
        _named.Contains(store) || (HasDatabase(store) && _named.Any(named => named.Includes(store)));

    /// <summary>Whether the test has named the tables of a context. In a database of the test alone, any role and schema will do.</summary>
    public bool HasTables(StoreAddress context) => _named.Contains(context) || HasDatabase(context);

    /// <summary>Returns the application's address that a store's search path continues with; null if there is none.</summary>
    public StoreAddress? FindFallback(StoreAddress store) => Array.Find(_ofApplication, store.FallsBackTo);

    private bool HasDatabase(StoreAddress address) =>
        !_ofApplication.Any(other => other.Database == address.Database) && _named.Any(named => named.Database == address.Database);
}
