using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Mesh.Faults.Networks;

namespace Mesh.Faults.Processes;

/// <summary>Settings that the nodes of a run share.</summary>
/// <param name="Folder">The folder for records and output.</param>
/// <param name="Seeds">The seed list, separated by commas.</param>
/// <param name="Without">The safeguards that are switched off, separated by commas; empty for none.</param>
internal sealed record NodeSetup(string Folder, string Seeds, string Without)
{
    /// <summary>The variable with the connection string of the store that nodes share.</summary>
    internal const string PostgresVariable = "MESH_STATE_POSTGRES";

    /// <summary>The variable with the connection string of replica mode.</summary>
    internal const string ClusterVariable = "MESH_CLUSTER_POSTGRES";

    /// <summary>The variable with the file for a node's records. If it is empty, the node records neither requests nor stalls.</summary>
    internal const string RecordVariable = "MESH_FAULTS_RECORD";

    /// <summary>Leaves out all services but the stored counters and their job, so that many nodes fit on one machine.</summary>
    internal const string OnlyCountersVariable = "MESH_FAULTS_ONLY_COUNTERS";

    /// <summary>Whether the node runs in replica mode: see <see cref="AsReplica"/>.</summary>
    internal bool IsReplica { get; private init; }

    /// <summary>The build of this program to run.</summary>
    internal string Assembly { get; init; } = SelfProcess.Assembly;

    /// <summary>Arguments for <c>node</c>.</summary>
    internal ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>
    /// Whether pbm can reach the node from other machines and not only on the loopback. This requires TLS and a token.
    /// </summary>
    internal bool HasPbmOutside { get; init; }

    /// <summary>More environment variables, which override the others.</summary>
    internal ImmutableDictionary<string, string> Variables { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Where nodes keep the state of typed services, unless they have another store. Nodes of one cluster share it.</summary>
    internal string State { get; init; } = Path.Combine(Folder, "state");

    /// <summary>Where nodes write their output; null for a file of each node.</summary>
    internal string? Output { get; init; }

    /// <summary>The clock of the node's machine; null for that of this one.</summary>
    internal MovableClock? Clock { get; init; }

    /// <summary>The control group that limits the node's memory; null for none.</summary>
    internal MemoryGroup? Memory { get; init; }

    /// <summary>The container in which the node runs; null for none.</summary>
    internal NodeContainer? Container { get; init; }

    /// <summary>Returns a node's name by its number; null for <c>node1</c>, <c>node2</c>, …</summary>
    internal Func<int, string>? Names { get; init; }

    /// <summary>Lets the node's typed services keep their state in PostgreSQL.</summary>
    internal NodeSetup WithStore(string connectionString) =>
        this with { Variables = Variables.SetItem(IsReplica ? ClusterVariable : PostgresVariable, connectionString) };

    /// <summary>Removes the seeds. The node then finds its cluster in the database of a later <see cref="WithStore"/>.</summary>
    internal NodeSetup AsReplica() => this with
    {
        IsReplica = true,
        Seeds = "",
        Arguments = [.. Arguments, "--config", Path.Combine(AppContext.BaseDirectory, "replica.conf")],
    };

    /// <summary>Configures a node by its environment, as a container would be.</summary>
    internal void Apply(IDictionary<string, string?> environment, string name, NodeAddress address, string record)
    {
        environment["MESH_NODE_NAME"] = name;
        environment["MESH_HOSTNAME"] = address.Host;
        environment["MESH_PORT"] = Text(address.Control);
        environment["MESH_DATA_PORT"] = Text(address.Data);
        environment["MESH_TLS_ALLOW_UNAUTHENTICATED_PEERS"] = "on"; // the networks of the namespaces are private to the run
        environment["MESH_GATEWAY_HOST"] = address.Host;
        environment["MESH_GATEWAY_ANONYMOUS"] = "on"; // some nodes listen outside the loopback
        environment["MESH_GATEWAY_PORT"] = Text(address.GatewayPort);
        environment["MESH_PBM_PORT"] = Text(address.Pbm);
        if (HasPbmOutside)
        {
            environment["MESH_PBM_HOST"] = address.Host;
        }

        environment["MESH_SEEDS"] = Seeds;
        environment["XDG_STATE_HOME"] = State; // what a run stores is not for the next
        if (!IPAddress.IsLoopback(IPAddress.Parse(address.Host)) && !IsReplica && !Variables.ContainsKey(PostgresVariable))
        {
            environment["MESH_STATE_STORE"] = "memory"; // such a node has no default store
        }

        environment[RecordVariable] = record;
        environment["MESH_FAULTS_WITHOUT"] = Without;
        Clock?.Apply(environment);
        foreach (var (variable, value) in Variables)
        {
            environment[variable] = value;
        }
    }

    private static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
}
