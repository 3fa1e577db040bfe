using System.Data.Common;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.Storage.Postgres;
using Mesh.Storage.Sqlite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Mesh.Hosting;

/// <summary>Moves the node of a <c>WebApplicationFactory</c> to the database that the test has chosen.</summary>
/// <remarks>
/// The factory applies most overrides while the host is built, which is after the application has read its connection string. This class
/// therefore compares the configuration at <c>AddMesh</c> with the final configuration and container.
/// </remarks>
internal sealed class TestDatabase(TestOverrides test)
{
    private const string Remedy = "Set a connection string for tests only in the factory, with "
        + "builder.UseSetting(\"ConnectionStrings:NAME\", value). The value can come from a variable that the application does not use";

    private const string DirectoryKey = "Mesh:State:Directory";

    private const string DirectoryRemedy = $"Set a directory for tests only in the factory, with builder.UseSetting(\"{DirectoryKey}\", value)";

    private static readonly string[] OwnKeys = ["Mesh:Cluster:Postgres", "Mesh:State:Postgres"];

    private readonly Dictionary<string, string?> _original = test.CopySettings();

    /// <summary>Why a PostgreSQL database may be the developer's; null only if the test has chosen every database.</summary>
    private string? _doubt = "the node has not chosen its database";

    /// <summary>Whether a store is in memory, or one of the values is exactly its directory or connection string.</summary>
    public static bool IsInMemoryOrNamed(IStoreProvider? store, IEnumerable<string> values) => store switch
    {
        null or MemoryStoreProvider => true,
        SqliteStoreProvider sqlite => values.Contains(sqlite.Directory),
        PostgresStoreProvider postgres => values.Contains(postgres.ConnectionString),
        _ => false,
    };

    /// <summary>Returns why a store must not be reset, with the remedy; null if the test has chosen the store.</summary>
    public string? FindResetRefusal(IStoreProvider? store)
    {
        if (store is PostgresStoreProvider postgres)
        {
            _ = postgres.ConnectionString; // calls Choose, if the node has not opened the store yet
            return _doubt is null ? null : $"{_doubt}. {Remedy}";
        }

        return IsInMemoryOrNamed(store, test.Values) && !(store is SqliteStoreProvider sqlite && IsOfApplication(sqlite.Directory))
            ? null
            : $"the test has not chosen the store in {store!.DisplayName}. {DirectoryRemedy}";
    }

    /// <summary>Refuses a database that only the application's development files name. A node would run its waiting jobs with the test's fakes.</summary>
    /// <exception cref="StoreRefusedException">The database is the developer's.</exception>
    public void ThrowIfOfDeveloper(PostgresTarget target, IConfiguration final)
    {
        if (Describe(target) is { } database && FindDevelopmentFile(final, target) is { } file && !HasSchemaOfTest(target))
        {
            throw new StoreRefusedException(
                $"A test cannot use the development database {database}, which the application's {file} names, because the test would run "
                + $"and add messages and jobs there. {Remedy}.");
        }
    }

    /// <summary>Refuses a SQLite directory that one of the application's development files supplies.</summary>
    /// <exception cref="MeshConfigurationException">The directory is the developer's.</exception>
    public void ThrowIfOfDeveloper(IStoreProvider? store)
    {
        if (store is SqliteStoreProvider sqlite && sqlite.Directory == _original.GetValueOrDefault(DirectoryKey) && test.FindDevelopmentFile(DirectoryKey) is { } file)
        {
            throw new MeshConfigurationException(
            [
                $"A test cannot use the development store in {sqlite.Directory}, which the application's {file} names, because the test "
                + $"would run and add messages and jobs there. {DirectoryRemedy}.",
            ]);
        }
    }

    /// <summary>Returns the database that the node opens. The node stays on its database if an override is ambiguous.</summary>
    public PostgresTarget Choose(PostgresTarget configured, IServiceProvider services)
    {
        var log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh");
        var final = services.GetRequiredService<IConfiguration>();
        var registered = RegisteredDatabases.Find(test, services).ToArray();
        var replacements = FindReplacements(configured, registered, final);
        var moved = FollowConfiguration(configured, final) ?? FollowContainer(configured, final, registered, replacements);
        var target = moved ?? configured;
        if (moved is not null)
        {
            log.TestDatabaseChosen(Describe(moved)!);
        }

        var doubt = FindDoubt(StoreAddress.Parse(target), registered, replacements);
        _doubt = doubt?.Why;
        if (doubt is var (doubted, why) && !IsMissing(target))
        {
            log.TestDatabaseNotOverridden(doubted, why, Remedy);
        }

        return target;
    }

    private static bool IsMissing(PostgresTarget target) => target.ConnectionString == PostgresRegistration.MissingPlaceholder;

    /// <summary>Names the database of a target, without its role and schema.</summary>
    private static string? Describe(PostgresTarget target) => StoreAddress.Parse(target)?.Database;

    private static string? Describe(string? connectionString) => StoreAddress.Parse(connectionString)?.Database;

    /// <summary>Names the database of a setting. A URL can be the source of Mesh's connection string only if that is a URL too.</summary>
    private static string? DescribeSetting(string? value, PostgresTarget configured) =>
        PostgresUrl.IsUrl(value) && !PostgresUrl.IsUrl(configured.ConnectionString) ? null : Describe(value);

    private static IEnumerable<StoreAddress> ParseAll(IEnumerable<string> values) =>
        values.Select(StoreAddress.Parse).OfType<StoreAddress>();

    private static bool IsConnectionStringKey(string key) => key.StartsWith("ConnectionStrings:", StringComparison.OrdinalIgnoreCase);

    private static string NormalizePath(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    /// <summary>Keeps the settings that the application's code has added to a configured string, such as a search path.</summary>
    private static string KeepAdditions(string used, string? original, string replacement)
    {
        if (Describe(original) != Describe(used))
        {
            return replacement;
        }

        var (before, result) = (PostgresConnectionString.Parse(original ?? ""), PostgresConnectionString.Parse(replacement));
        var given = new DbConnectionStringBuilder { ConnectionString = result.ConnectionString };
        var after = PostgresConnectionString.Parse(used);
        foreach (var key in after.Keys.Where(key => !given.ContainsKey(key) && !Equals(before[key], after[key])))
        {
            result[key] = after[key];
        }

        return result.ConnectionString;
    }

    /// <summary>Whether the application's settings name a directory, whatever equal value the test has supplied.</summary>
    private bool IsOfApplication(string directory) =>
        (test.IsLeftToApplication(DirectoryKey) && _original.GetValueOrDefault(DirectoryKey) == directory)
        || test.ApplicationValues.Any(setting => setting.File is not null && NormalizePath(setting.Value) == NormalizePath(directory));

    /// <summary>Returns the first database that may be the developer's, and why; null if the test has named every database.</summary>
    private (string Database, string Why)? FindDoubt(StoreAddress? store, RegisteredDatabase[] registered, PostgresTarget[] replacements)
    {
        if (store is null)
        {
            return ("an unknown database", "its connection string names no host");
        }

        var application = test.ApplicationValues.ToArray();
        var files = Array.FindAll(application, setting => setting.File is not null);
        var named = new NamedStores(
            ParseAll(test.Values).Concat(replacements.Select(StoreAddress.Parse).OfType<StoreAddress>()),
            ParseAll(files.Select(setting => setting.Value)),
            ParseAll(application.Select(setting => setting.Value)));
        if (!named.HasStore(store))
        {
            var file = Array.Find(files, setting => StoreAddress.Parse(setting.Value)?.Includes(store) == true).File;
            return ($"{store}", file is not null
                ? $"its connection string is in the application's {file}"
                : $"no setting of the test names {store}. Code, files and variables such as MESH_CLUSTER_POSTGRES do not count, "
                    + "even if the test repeats them");
        }

        if (named.FindFallback(store) is { } fallback)
        {
            return ($"{store}", $"its search path continues with the schema of the application's {fallback}, whose tables Mesh would use");
        }

        var contexts = registered.Select(other => StoreAddress.Parse(other.Target)).OfType<StoreAddress>();
        return contexts.FirstOrDefault(context => !named.HasTables(context)) is { } unnamed
            ? ($"{unnamed}", $"a DbContext or data source uses {unnamed}, which the test has not chosen")
            : null;
    }

    /// <summary>Whether a setting of the test is part of the search path, and that path reaches no schema of the application's settings.</summary>
    private bool HasSchemaOfTest(PostgresTarget target) =>
        StoreAddress.Parse(target) is { SearchPath: { } path } store
        && test.Values.Any(value => path.Contains(value, StringComparison.Ordinal))
        && !ParseAll(test.ApplicationValues.Select(setting => setting.Value)).Any(store.Reaches);

    /// <summary>Returns the development file that names Mesh's database; null if none does, or if another source does too.</summary>
    private string? FindDevelopmentFile(IConfiguration final, PostgresTarget configured)
    {
        var files = final.AsEnumerable()
            .Where(setting => DescribeSetting(setting.Value, configured) == Describe(configured))
            .Select(setting => test.FindDevelopmentFile(setting.Key))
            .ToList();
        return files.Contains(null) ? null : files.FirstOrDefault();
    }

    /// <summary>Follows the test if it has changed all possible sources of Mesh's connection string to one PostgreSQL database.</summary>
    private PostgresTarget? FollowConfiguration(PostgresTarget configured, IConfiguration final)
    {
        var keys = FindSourceKeys(configured, final);
        if (!keys.All(test.HasChanged) || keys.Select(key => Describe(final[key])).Distinct().ToArray() is not [not null])
        {
            return null;
        }

        var connectionString = KeepAdditions(configured.ConnectionString, _original.GetValueOrDefault(keys[0]), final[keys[0]]!);
        return new(connectionString, configured.Access with { DataSource = null });
    }

    /// <summary>Returns the settings that Mesh's connection string has most likely come from.</summary>
    private string[] FindSourceKeys(PostgresTarget configured, IConfiguration final)
    {
        var all = final.AsEnumerable().Select(setting => setting.Key).ToArray();
        var database = Describe(configured);
        Predicate<string>[] rules =
        [
            key => OwnKeys.Contains(key, StringComparer.OrdinalIgnoreCase) && !string.IsNullOrEmpty(final[key]),
            key => GetOriginal(key) == configured.ConnectionString,
            key => DescribeSetting(GetOriginal(key), configured) == database,
            key => IsMissing(configured) && GetOriginal(key) is null && DescribeSetting(final[key], configured) is not null,
            key => IsMissing(configured) && GetOriginal(key) is null && IsConnectionStringKey(key) && Describe(final[key]) is not null,
        ];
        var found = rules.Select(rule => Array.FindAll(all, rule)).FirstOrDefault(keys => keys.Length > 0) ?? [];

        // A variable such as DATABASE_URL often repeats a connection string, and a test rarely overrides both.
        return Array.Exists(found, IsConnectionStringKey)
            ? Array.FindAll(found, key => key.Contains(':', StringComparison.Ordinal))
            : found;

        string? GetOriginal(string key) => _original.GetValueOrDefault(key);
    }

    /// <summary>Returns the databases that the test has registered, except those of a setting or the application's data source.</summary>
    private PostgresTarget[] FindReplacements(PostgresTarget configured, RegisteredDatabase[] registered, IConfiguration final)
    {
        var sources = registered.Where(database => !database.IsFromTest && database.Service == typeof(NpgsqlDataSource));
        var known = final.AsEnumerable().Concat(_original).Select(setting => DescribeSetting(setting.Value, configured))
            .Concat(sources.Select(source => Describe(source.Target)))
            .Append(null);
        return [.. registered.Where(database => database.IsFromTest).Select(database => database.Target).ExceptBy(known, Describe)];
    }

    /// <summary>Follows the test's only replacement, if Mesh has no database, or a development database that nothing else uses.</summary>
    private PostgresTarget? FollowContainer(
        PostgresTarget configured, IConfiguration final, RegisteredDatabase[] registered, PostgresTarget[] replacements)
    {
        var database = Describe(configured);
        var isAbandoned = FindDevelopmentFile(final, configured) is not null && registered.All(other => Describe(other.Target) != database);
        return (isAbandoned || IsMissing(configured)) && replacements is [var replacement] ? replacement : null;
    }
}
