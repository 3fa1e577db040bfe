using Akka.Actor;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Finds the settings of <c>ConfigureAkka</c> that Mesh must control, and names the remedy for each. Pure.</summary>
internal static class ControlledSettings
{
    public const string Roles = "akka.cluster.roles";

    private const string Provider = "akka.actor.provider";
    private const string Resolver = "akka.cluster.split-brain-resolver";
    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string ProviderRemedy = "Remove the setting, because a node always uses the cluster provider.";

    /// <summary>Settings that Mesh honors under another value: it adds to the first three, and its serialization is always strict.</summary>
    private static readonly string[] Honored =
    [
        "akka.extensions", "akka.remote.trusted-selection-paths", AkkaConfig.PhasesBeforeLeave,
        "akka.actor.serialization-settings.allow-unregistered-types",
    ];

    /// <summary>Settings that are refused even if Mesh has the same value, so that the result does not depend on the machine.</summary>
    private static readonly Dictionary<string, string> Remedies = new()
    {
        [$"{Tcp}.hostname"] = "Remove the setting, and set mesh.node.hostname (MESH_HOSTNAME) or mesh.node.bind-hostname.",
        [$"{Tcp}.public-hostname"] = "Remove the setting, and set mesh.node.hostname (MESH_HOSTNAME).",
        [$"{Tcp}.port"] = "Remove the setting, and set mesh.node.port (MESH_PORT).",
        [$"{Tcp}.public-port"] = "Remove the setting, and set mesh.node.port (MESH_PORT).",
        [$"{Tcp}.enable-ssl"] = "Remove the setting, and use mesh.tls.",
        ["akka.actor.serialize-messages"] = "Remove the setting, because the messages within a node cannot be serialized.",
        ["akka.actor.serialize-creators"] = "Remove the setting, because the actors of a node cannot be serialized.",
        ["akka.cluster.seed-nodes"] = "Remove the setting, and set mesh.node.seeds (MESH_SEEDS), or call UsePostgresCluster.",
    };

    /// <summary>Returns an error for each setting that the application has made, and that would have no effect or would harm the node.</summary>
    /// <param name="given">The application's configuration.</param>
    /// <param name="effective">The node's configuration, if <paramref name="given"/> were its only source.</param>
    public static IEnumerable<string> FindConflicts(Config given, Config effective)
    {
        var actual = SettingsTree.Leaves(effective);
        foreach (var (path, value) in SettingsTree.Leaves(given))
        {
            if (!NamesWrappedSerializer(path, value, effective) && FindRemedy(path, value, actual.GetValueOrDefault(path)) is { } remedy)
            {
                yield return Describe(path, value.ToString(), remedy);
            }
        }
    }

    /// <summary><c>WithRemoting</c> alone selects the remote provider, which the cluster provider includes.</summary>
    public static IEnumerable<string> CheckProvider(ProviderSelection provider) =>
        provider is ProviderSelection.Cluster or ProviderSelection.Remote ? [] : [Describe(Provider, provider.GetType().Name, ProviderRemedy)];

    /// <summary>Akka.Hosting adds its extensions to the configuration only when it creates the actor system.</summary>
    public static IEnumerable<string> CheckExtensions(Config system) => system.GetStringList("akka.extensions")
        .Where(extension => extension.Contains(".ClusterBootstrapProvider,", StringComparison.Ordinal))
        .Take(1)
        .Select(_ => "ConfigureAkka starts Cluster Bootstrap, but Mesh forms the cluster itself. Remove WithClusterBootstrap, and set "
            + "mesh.node.seeds (MESH_SEEDS), or call UsePostgresCluster.");

    /// <summary>The deployment's value was checked with its other settings, but the application's value is known only now.</summary>
    public static IEnumerable<string> CheckLease(LeaseOptions lease, Config given) =>
        AkkaConfig.StableAfter(given) is { } stableAfter && lease.EndsBeforeDowning(stableAfter)
            ? []
            :
            [
                $"ConfigureAkka sets {AkkaConfig.StableAfterKey} to {given.GetString(AkkaConfig.StableAfterKey)}; it must be a duration of more "
                + $"than 1.25 times mesh.lease.duration ({Quantity.Show(lease.Duration)}). Remove or raise the setting.",
            ];

    /// <summary>The <c>DefaultConfig()</c> of a library names the serializer that Mesh guards or refuses, which is no choice of the application.</summary>
    private static bool NamesWrappedSerializer(string path, Setting value, Config effective) =>
        path.Split('.') is ["akka", "actor", "serializers", var alias]
        && effective.GetConfig($"akka.actor.serialization-settings.{alias}") is { } wrapper
        && value.Text == wrapper.GetString("guards", wrapper.GetString("original", ""));

    private static string? FindRemedy(string path, Setting value, Setting? actual)
    {
        if (path == Roles)
        {
            return (value.List ?? []).FirstOrDefault(role => NodeRoles.IsReserved(role)) is { } reserved
                ? $"Rename the role '{reserved}', which is reserved."
                : null;
        }

        if (path == Provider)
        {
            return value.Text?.Split(',')[0] is "cluster" or "remote" or "Akka.Cluster.ClusterActorRefProvider" or "Akka.Remote.RemoteActorRefProvider"
                ? null
                : ProviderRemedy;
        }

        if (path is "akka.cluster.downing-provider-class" or $"{Resolver}.active-strategy" or $"{Resolver}.keep-majority.role")
        {
            return "Remove the setting, or SplitBrainResolver from WithClustering, because Mesh runs that resolver itself.";
        }

        if (Remedies.TryGetValue(path, out var remedy))
        {
            return value.List is [] || Normalize(value) is "" or "off" ? null : remedy;
        }

        if (actual is null || value.IsSection || Honored.Contains(path) || AreEqual(value, actual))
        {
            return null;
        }

        return path.StartsWith("akka.actor.serializ", StringComparison.Ordinal)
            ? "Remove the setting. List your types in AllowMessages, or your own serializer in mesh.remoting.serializers."
            : $"Remove the setting, because a node needs the value {actual}.";
    }

    private static string Describe(string path, string value, string remedy) =>
        $"ConfigureAkka sets {path} to {value}, but Mesh controls that setting. {remedy}";

    private static bool AreEqual(Setting value, Setting? other) => other is not null && Normalize(value) == Normalize(other);

    private static string Normalize(Setting setting) => setting.Text switch
    {
        "true" or "yes" => "on",
        "false" or "no" => "off",
        var text => text ?? setting.ToString(),
    };
}
