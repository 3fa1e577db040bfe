using System.Data.Common;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.TypedServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Mesh.Hosting;

/// <summary>Moves the node of a <c>WebApplicationFactory</c> to the database that the test has chosen.</summary>
/// <remarks>
/// The factory applies most overrides while the host is built, which is after the application has read its connection string. This class
/// therefore compares the configuration at <c>AddMesh</c> with the final configuration and container.
/// </remarks>
internal sealed class TestDatabase(IConfiguration configuration, IServiceCollection registrations)
{
    public const string Remedy = "Set the connection string in the factory, with builder.UseSetting(\"ConnectionStrings:NAME\", value)";

    private static readonly string[] OwnKeys = ["Mesh:Cluster:Postgres", "Mesh:State:Postgres"];

    private readonly Dictionary<string, string?> _original = configuration.AsEnumerable()
        .DistinctBy(setting => setting.Key, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Why the node's database may be the developer's; null if nothing suggests that. Set by <see cref="Choose"/>.</summary>
    public string? Doubt { get; private set; }

    /// <summary>Returns the database that the node opens.</summary>
    /// <exception cref="StoreRefusedException">The test has overridden the connection string in a way that Mesh cannot follow.</exception>
    public PostgresTarget Choose(PostgresTarget configured, IServiceProvider services)
    {
        var log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh");
        var final = services.GetRequiredService<IConfiguration>();
        var moved = FollowConfiguration(configured, final) ?? FollowContainer(configured, final, services);
        if (moved is not null)
        {
            log.TestDatabaseChosen(Describe(moved)!);
        }
        else if (Doubt is not null)
        {
            log.TestDatabaseNotOverridden(Describe(configured)!, Doubt, Remedy);
        }

        return moved ?? configured;
    }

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

    /// <summary>Returns the settings file that names a database; null if no such file does, or if another source does too.</summary>
    private static string? FindApplicationFile(IConfiguration final, string? database)
    {
        var files = final.AsEnumerable()
            .Where(setting => Describe(setting.Value) == database)
            .Select(setting => (final as IConfigurationRoot)?.Providers.LastOrDefault(provider => provider.TryGet(setting.Key, out _)))
            .Select(provider => Path.GetFileName((provider as FileConfigurationProvider)?.Source.Path))
            .ToArray();
        return files.All(file => file is "appsettings.json" or "appsettings.Development.json" or "secrets.json")
            ? files.FirstOrDefault()
            : null;
    }

    private PostgresTarget? FollowConfiguration(PostgresTarget configured, IConfiguration final)
    {
        var keys = FindOverriddenKeys(configured, final);
        if (keys.Length == 0)
        {
            return null;
        }

        if (keys.Select(key => Describe(final[key])).Distinct().ToArray() is not [not null])
        {
            throw new StoreRefusedException(
                $"Cannot choose the test's database: the test overrides {string.Join(" and ", keys)}, but not with one PostgreSQL "
                + "database. Set Mesh:Cluster:Postgres in the test, or Mesh:State:Postgres if the application calls UsePostgres.");
        }

        var connectionString = KeepAdditions(configured.ConnectionString, _original.GetValueOrDefault(keys[0]), final[keys[0]]!);
        return new(connectionString, configured.Access with { DataSource = null });
    }

    /// <summary>Returns the changed settings that Mesh's connection string has most likely come from.</summary>
    private string[] FindOverriddenKeys(PostgresTarget configured, IConfiguration final)
    {
        var changed = final.AsEnumerable().Select(setting => setting.Key).Where(key => final[key] != GetOriginal(key)).ToArray();
        var (database, isMissing) = (Describe(configured), configured.ConnectionString == PostgresRegistration.MissingPlaceholder);
        Predicate<string>[] rules =
        [
            key => OwnKeys.Contains(key, StringComparer.OrdinalIgnoreCase) && !string.IsNullOrEmpty(final[key]),
            key => GetOriginal(key) == configured.ConnectionString,
            key => Describe(GetOriginal(key)) == database,
            key => isMissing && GetOriginal(key) is null && Describe(final[key]) is not null,
        ];
        return rules.Select(rule => Array.FindAll(changed, rule)).FirstOrDefault(keys => keys.Length > 0) ?? [];

        string? GetOriginal(string key) => _original.GetValueOrDefault(key);
    }

    /// <summary>Follows a context or a data source whose database is in no setting, because the test has registered it in code.</summary>
    private PostgresTarget? FollowContainer(PostgresTarget configured, IConfiguration final, IServiceProvider services)
    {
        var file = FindApplicationFile(final, Describe(configured));
        var registered = RegisteredDatabases.Find(registrations, services).ToArray();
        var known = final.AsEnumerable().Select(setting => Describe(setting.Value)).Append(null);
        var isStillUsed = registered.Any(target => Describe(target) == Describe(configured));
        var replaced = isStillUsed ? [] : registered.ExceptBy(known, Describe).ToArray();
        if (configured.ConnectionString == PostgresRegistration.MissingPlaceholder)
        {
            return replaced.Length == 1 ? replaced[0] : null;
        }

        if (file is not null && replaced.Length == 1)
        {
            return replaced[0];
        }

        if (file is not null)
        {
            Doubt = $"its connection string comes from {file}";
        }
        else if (replaced.Length > 0 && !IsSetByFactory(final, Describe(configured)))
        {
            Doubt = $"a DbContext or data source of the test uses {Describe(replaced[0])} instead";
        }

        return null;
    }

    /// <summary>Whether <c>UseSetting</c> names a database. The factory passes such settings as command-line arguments.</summary>
    private bool IsSetByFactory(IConfiguration final, string? database) =>
        final is IConfigurationRoot root
        && root.Providers.OfType<CommandLineConfigurationProvider>()
            .Any(provider => _original.Keys.Any(key => provider.TryGet(key, out var value) && Describe(value) == database));
}
