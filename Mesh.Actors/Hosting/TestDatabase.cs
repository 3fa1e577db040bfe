using System.Data.Common;
using Mesh.Persistence;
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
    private const string Remedy = "Set the connection string in the factory, with builder.UseSetting(\"ConnectionStrings:NAME\", value)";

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

        return IsInMemoryOrNamed(store, test.Values)
            ? null
            : $"the test has not chosen the store in {store!.DisplayName}. Set the directory in the factory, with "
                + "builder.UseSetting(\"Mesh:State:Directory\", value)";
    }

    /// <summary>Returns the database that the node opens. The node stays on its database if an override is ambiguous.</summary>
    public PostgresTarget Choose(PostgresTarget configured, IServiceProvider services)
    {
        var log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh");
        var final = services.GetRequiredService<IConfiguration>();
        var registered = RegisteredDatabases.Find(test, services).ToArray();
        var replacements = FindReplacements(registered, final);
        var moved = FollowConfiguration(configured, final) ?? FollowContainer(configured, final, registered, replacements);
        var target = moved ?? configured;
        if (moved is not null)
        {
            log.TestDatabaseChosen(Describe(moved)!);
        }

        var chosen = test.Values.Select(Describe).Concat(replacements.Select(Describe)).ToHashSet();
        var (database, others) = (Describe(target), registered.Select(other => Describe(other.Target)).OfType<string>());
        var doubted = others.Prepend(database ?? "an unknown database").FirstOrDefault(name => !chosen.Contains(name));
        _doubt = doubted is null ? null
            : doubted != database ? $"a DbContext or data source uses {doubted}, which the test has not chosen"
            : FindDevelopmentFile(final, database) is { } file ? $"its connection string comes from {file}"
            : $"no setting of the test names {database}. Code, files and variables such as MESH_CLUSTER_POSTGRES do not count";
        if (_doubt is not null && !IsMissing(target))
        {
            log.TestDatabaseNotOverridden(doubted!, _doubt, Remedy);
        }

        return target;
    }

    private static bool IsMissing(PostgresTarget target) => target.ConnectionString == PostgresRegistration.MissingPlaceholder;

    private static string? Describe(PostgresTarget target) =>
        Describe(target.Access.DataSource?.ConnectionString ?? target.ConnectionString);

    /// <summary>Names a database without its password. Returns null for any text that is not an Npgsql connection string.</summary>
    private static string? Describe(string? connectionString)
    {
        if (connectionString?.Contains('=', StringComparison.Ordinal) != true)
        {
            return null;
        }

        try
        {
            var settings = new NpgsqlConnectionStringBuilder(connectionString);
            var name = settings.Database ?? settings.Username;
            return string.IsNullOrEmpty(settings.Host) ? null : $"{name} at {settings.Host}:{settings.Port}";
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>Keeps the settings that the application's code has added to a configured string, such as a search path.</summary>
    private static string KeepAdditions(string used, string? original, string replacement)
    {
        if (Describe(original) != Describe(used))
        {
            return replacement;
        }

        var (before, result) = (new NpgsqlConnectionStringBuilder(original), new NpgsqlConnectionStringBuilder(replacement));
        var given = new DbConnectionStringBuilder { ConnectionString = result.ConnectionString };
        var after = new NpgsqlConnectionStringBuilder(used);
        foreach (var key in after.Keys.Where(key => !given.ContainsKey(key) && !Equals(before[key], after[key])))
        {
            result[key] = after[key];
        }

        return result.ConnectionString;
    }

    /// <summary>Returns the development file that names a database; null if no such file does, or if another source does too.</summary>
    private string? FindDevelopmentFile(IConfiguration final, string? database)
    {
        var files = final.AsEnumerable()
            .Where(setting => Describe(setting.Value) == database)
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
            key => Describe(GetOriginal(key)) == database,
            key => IsMissing(configured) && GetOriginal(key) is null && Describe(final[key]) is not null,
        ];
        var found = rules.Select(rule => Array.FindAll(all, rule)).FirstOrDefault(keys => keys.Length > 0) ?? [];

        // A variable such as DATABASE_URL often repeats a connection string, and a test rarely overrides both.
        return Array.Exists(found, key => key.StartsWith("ConnectionStrings:", StringComparison.OrdinalIgnoreCase))
            ? Array.FindAll(found, key => key.Contains(':', StringComparison.Ordinal))
            : found;

        string? GetOriginal(string key) => _original.GetValueOrDefault(key);
    }

    /// <summary>Returns the databases that the test has registered, except those of a setting or the application's data source.</summary>
    private PostgresTarget[] FindReplacements(RegisteredDatabase[] registered, IConfiguration final)
    {
        var sources = registered.Where(database => !database.IsFromTest && database.Service == typeof(NpgsqlDataSource));
        var known = final.AsEnumerable().Concat(_original).Select(setting => Describe(setting.Value))
            .Concat(sources.Select(source => Describe(source.Target)))
            .Append(null);
        return [.. registered.Where(database => database.IsFromTest).Select(database => database.Target).ExceptBy(known, Describe)];
    }

    /// <summary>Follows the test's only replacement, if Mesh has no database, or a development database that nothing else uses.</summary>
    private PostgresTarget? FollowContainer(
        PostgresTarget configured, IConfiguration final, RegisteredDatabase[] registered, PostgresTarget[] replacements)
    {
        var database = Describe(configured);
        var isAbandoned = FindDevelopmentFile(final, database) is not null && registered.All(other => Describe(other.Target) != database);
        return (isAbandoned || IsMissing(configured)) && replacements is [var replacement] ? replacement : null;
    }
}
