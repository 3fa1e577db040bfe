using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage.Postgres;
using Mesh.Storage.Sqlite;

namespace Mesh.Keys;

/// <summary>Reads <c>mesh.state</c>.</summary>
internal static class StateOptionsReader
{
    private const string Directory = "mesh.state.directory";
    private const string Postgres = "mesh.state.postgres";
    private const string LocalDirectory = "mesh.state.local-directory";
    private const string StateFile = SqliteDatabase.FileName;
    private const string NeedDatabase = "nodes on several machines need a shared PostgreSQL database";
    private const string NoHome = "neither XDG_STATE_HOME nor HOME is set";

    internal static StateOptions Read(SettingsReader settings, NodeOptions node, Func<string, string?> environment, NodeEnvironment machine)
    {
        var (directory, connection) = (settings.Text(Directory), settings.Text(Postgres));
        var store = settings.Choice("mesh.state.store", ["auto", "memory", "sqlite", "postgres"]);
        if (ClusterOptionsReader.HasDatabase(settings))
        {
            return InClusterDatabase(settings, store, directory, connection);
        }

        switch (store)
        {
            case "memory":
                return StateOptions.InMemory;
            case "sqlite" when directory.Length > 0:
                return Sqlite(settings, directory);
            case "sqlite" when FormerDirectory(node, environment, machine) is { } former:
                return Sqlite(settings, former);
            case "sqlite":
                var found = FindSharedDirectories(node, environment, machine);
                return Sqlite(settings, found.FirstOrDefault(), ignored: found.ElementAtOrDefault(1));
            case "postgres":
                return InPostgres(settings, Postgres, connection);
            case "auto" when directory.Length > 0 && connection.Length > 0:
                settings.Fault(
                    $"{Directory} and {Postgres} are both set. Remove one of the two settings, or choose the store with mesh.state.store.");
                return StateOptions.InMemory;
            case "auto" when directory.Length > 0:
                return Sqlite(settings, directory);
            case "auto" when connection.Length > 0:
                return InPostgres(settings, Postgres, connection);
            case "auto" when settings.Text(LocalDirectory) is { Length: > 0 } local:
                return IsOnOneMachine(node) ? Sqlite(settings, local) : StateOptions.Without(NeedDatabase);
            default:
                return ByDefault(node, environment, machine);
        }
    }

    /// <summary>A file on this machine, if all nodes of the cluster are there, and their next start finds it. Tests begin with nothing.</summary>
    /// <remarks>In Development, speed and a first run without settings count for more than a power cut or the removal of a container.</remarks>
    private static StateOptions ByDefault(NodeOptions node, Func<string, string?> environment, NodeEnvironment machine)
    {
        if (machine.Program.IsTest)
        {
            return StateOptions.InMemory;
        }

        if (!NodeOptionsReader.IsLoopback(node.Hostname))
        {
            return StateOptions.Without(NeedDatabase);
        }

        var directories = FindSharedDirectories(node, environment, machine);
        var isContainer = NodeEnvironment.IsContainer(environment) || !string.IsNullOrEmpty(environment("KUBERNETES_SERVICE_HOST"));
        if (isContainer && !machine.IsDevelopment)
        {
            return StateOptions.Without("files in a container are lost when the container is removed");
        }

        if (!machine.IsDevelopment && string.IsNullOrEmpty(environment(NodeEnvironment.ContainerVariable))
            && directories is [var layer, ..] && machine.IsInContainerLayer(layer))
        {
            return StateOptions.Without(
                $"{layer} is on an overlay file system, which is lost with its container (outside a container, set {NodeEnvironment.ContainerVariable}=false)");
        }

        return directories is [var directory, .. var others]
            ? StateOptions.ByDefault(directory, syncs: !machine.IsDevelopment, others.FirstOrDefault())
            : StateOptions.Without($"there is no default directory for the state file, because {NoHome}");
    }

    /// <summary>Whether all that this node knows of its cluster is on its machine.</summary>
    private static bool IsOnOneMachine(NodeOptions node) =>
        Voters.Of(node).All(voter => HostName.Comparer.Equals(voter.Host, node.Hostname)
            || (NodeOptionsReader.IsLoopback(voter.Host) && NodeOptionsReader.IsLoopback(node.Hostname)));

    /// <summary>Returns the directory of all nodes of a cluster that run the same program on this machine, such as <c>…/mesh/Shop/127.0.0.1-4053</c>.</summary>
    /// <remarks>Further directories also have a state file: see <see cref="DefaultDirectories.Find"/>.</remarks>
    private static string[] FindSharedDirectories(NodeOptions node, Func<string, string?> environment, NodeEnvironment machine)
    {
        // All nodes have the same seeds. The first one stays the same when others are added.
        var seed = Voters.Of(node).OrderBy(voter => voter.Port).ThenBy(voter => voter.Host, HostName.Comparer).First();
        var host = NodeOptionsReader.IsLocalhost(seed.Host) ? "127.0.0.1" : HostName.Canonical(seed.Host);
        var path = Path.Combine(machine.Program.PlaceName(machine.Exists), DefaultDirectories.GetName(host, seed.Port, machine));
        return DefaultDirectories.Find(path, StateFile, environment, machine);
    }

    /// <summary>Returns the directory that Mesh 0.6.0 gave each node, if it has state.</summary>
    private static string? FormerDirectory(NodeOptions node, Func<string, string?> environment, NodeEnvironment machine) =>
        DefaultDirectories.Find(node.Name, StateFile, environment, machine)
            .FirstOrDefault(directory => machine.Exists(Path.Combine(directory, StateFile)));

    private static StateOptions Sqlite(SettingsReader settings, string? directory, string? ignored = null)
    {
        if (directory is not null)
        {
            return new(new SqliteStoreProvider(directory)) { IgnoredDirectory = ignored };
        }

        settings.Fault(Directory, "\"\"", $"set to a directory, because {NoHome}");
        return StateOptions.InMemory;
    }

    /// <summary>Refuses settings that name another store. Ignoring them would make the existing state appear to be lost.</summary>
    private static StateOptions InClusterDatabase(SettingsReader settings, string store, string directory, string stateConnection)
    {
        const string Cluster = ClusterOptionsReader.Postgres;
        const string Reason = $"because {Cluster} is set, and that database also stores the state";
        var connection = settings.Text(Cluster);
        if (store is "memory" or "sqlite")
        {
            settings.Fault("mesh.state.store", store, $"auto or postgres, {Reason}");
        }

        if (directory.Length > 0)
        {
            settings.Fault(Directory, Setting.Show(directory), $"empty, {Reason}. To move state from SQLite, export it and import it");
        }

        if (stateConnection.Length > 0 && stateConnection.Trim() != connection.Trim())
        {
            settings.Fault($"{Postgres} and {Cluster} have different connection strings. {Cluster} also names the store, so remove "
                + $"{Postgres}. In code, replace UsePostgres with UsePostgresCluster.");
        }

        return InPostgres(settings, Cluster, connection);
    }

    /// <summary>Its faults don't show the connection string, which may have a password.</summary>
    private static StateOptions InPostgres(SettingsReader settings, string key, string connection)
    {
        try
        {
            if (PostgresConnectionString.Parse(connection).Host is { Length: > 0 })
            {
                return new(new PostgresStoreProvider(connection));
            }
        }
        catch (ArgumentException fault) when (PostgresUrl.IsUrl(connection))
        {
            settings.Fault($"{key} is not a valid PostgreSQL URL: {fault.Message}.");
            return StateOptions.InMemory;
        }
        catch (Exception fault) when (fault is ArgumentException or FormatException)
        {
            // It is refused below.
        }

        settings.Fault($"{key} is {(connection.Length == 0 ? "empty" : "not a valid Npgsql connection string")}; it must be a "
            + "connection string such as \"Host=db;Database=shop;Username=shop;Password=…\", or a URL that "
            + "begins with postgresql:// or postgres://.");
        return StateOptions.InMemory;
    }
}
