using System.Collections.Immutable;
using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Serialization;
using Mesh.Upstreams;
using Mesh.Workflows;

namespace Mesh.Configuration;

/// <summary>Builds the Akka.NET configuration from Mesh's options.</summary>
public static class AkkaConfig
{
    /// <summary>The name of a node's actor system, unless <c>ConfigureAkka</c> gives another name. The name is part of each node's address.</summary>
    public const string SystemName = "mesh";

    /// <summary>The key of <see cref="StableAfter"/>.</summary>
    internal const string StableAfterKey = "akka.cluster.split-brain-resolver.stable-after";

    /// <summary>The key of the shutdown phases that precede the node's leave.</summary>
    internal const string PhasesBeforeLeave = "akka.coordinated-shutdown.phases.cluster-leave.depends-on";

    /// <summary>The shutdown phase in which routes end. The host's services and the singletons have stopped, and the node can still send.</summary>
    internal const string RoutesPhase = "mesh-routes";

    /// <summary>With Akka's nine observers for each member, heartbeats are most of the messages of a large idle cluster.</summary>
    private const string ReplicaDefaults = "akka.cluster.failure-detector.monitored-by-nr-of-members = 5";

    private static readonly ImmutableArray<string> Extensions =
    [
        "Akka.Cluster.Tools.PublishSubscribe.DistributedPubSubExtensionProvider, Akka.Cluster.Tools",
        "Akka.Cluster.Tools.Client.ClusterClientReceptionistExtensionProvider, Akka.Cluster.Tools",
    ];

    private static readonly Lazy<Config> Defaults = new(() => MergedConfig.Create(
        EmbeddedConfig.Read("akka-defaults.conf"),
        MeshSerializer.ClusterClientConfig,
        ModuleSerializers.ShardingBindings,
        ClusterSingleton.DefaultConfig(),
        Akka.DistributedData.DistributedData.DefaultConfig()));

    // Actors that other nodes look up by path: those of Akka.Cluster and its tools, the watchers of remote actors, and Mesh's.
    private static readonly ImmutableArray<string> SelectionPaths =
    [
        "/system/cluster/core/daemon",
        "/system/cluster/heartbeatReceiver",
        "/system/distributedPubSubMediator",
        "/user/ddataReplicator",
        $"/system/{UpstreamEntry.ReplicatorName}",
        "/system/receptionist",
        "/system/remote-watcher",
        $"/user/mesh/{BootstrapActor.Name}",
        $"/user/mesh/{NodeQueryActor.Name}",
    ];

    /// <summary>Builds the Akka.NET configuration of a node.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="services">The names of the services that the node offers.</param>
    /// <param name="dataPort">The port that the node's data plane listens on, from 1 to 65,535.</param>
    /// <param name="deployment">
    /// The deployment's configuration. Its <c>akka</c> section overrides Mesh's defaults, except for the settings that Mesh must control:
    /// the provider, addresses, seeds, roles, serializers, untrusted mode and process termination.
    /// </param>
    internal static Config Build(MeshOptions options, IEnumerable<string> services, int dataPort, Config? deployment = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(services);
        ArgumentOutOfRangeException.ThrowIfLessThan(dataPort, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(dataPort, 65_535);

        var own = deployment?.HasPath("akka") == true
            ? deployment.GetConfig("akka").Root.AtKey("akka")
            : Config.Empty;
        return MergedConfig.Create(
            ConfigurationFactory.ParseString(BuildNodeHocon(options, [.. services], dataPort, own)),
            EmbeddedConfig.Read("akka-owned.conf"),
            options.Node.IsReplica ? EmbeddedConfig.Read("akka-replica.conf") : null,
            EmbeddedConfig.Read("serializers.conf"),
            own,
            options.Node.IsReplica ? ConfigurationFactory.ParseString(ReplicaDefaults) : null,
            Defaults.Value);
    }

    /// <summary>
    /// Returns the shutdown phase in which a node drains. A drained key has no owner until the node leaves, so the drain follows the
    /// phases of an application's actors. Those actors can then also call services while they stop.
    /// </summary>
    internal static string GetDrainPhase(MeshOptions options) =>
        options.HasApplicationActors ? "mesh-drain" : CoordinatedShutdown.PhaseBeforeServiceUnbind;

    /// <summary>Returns how long membership must be stable before one side of a partitioned cluster is downed; null if Akka can't read it.</summary>
    internal static TimeSpan? StableAfter(Config deployment)
    {
        try
        {
            return MergedConfig.Create(deployment, EmbeddedConfig.Read("akka-defaults.conf")).GetTimeSpan(StableAfterKey);
        }
        catch (Exception exception) when (exception is FormatException or OverflowException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Returns the Akka.NET address of a node's control plane, if its actor system has the default name.</summary>
    /// <param name="node">The node's host and control plane port.</param>
    /// <param name="tls">Whether the cluster uses TLS. Either all nodes of a cluster use TLS, or none do.</param>
    public static string AddressOf(HostPort node, bool tls = false) => ControlPlaneAddress.Of(SystemName, node, tls);

    /// <summary>Returns the name by which replicas compare the classes of their services.</summary>
    /// <remarks>
    /// Built-in services must have the same name in every release, whatever their namespace is. Unlike <c>FullName</c>, <c>ToString</c>
    /// has no assembly versions for the arguments of a generic class.
    /// </remarks>
    internal static string GetClassName(Type type)
    {
        if (type == typeof(TopicService) || type == typeof(TransientTopicService))
        {
            return $"Mesh.TypedServices.{type.Name}";
        }

        return type == typeof(ScheduleService) ? "Mesh.Schedules.ScheduleService" : type.ToString();
    }

    /// <inheritdoc cref="ApplicationConflict.Describe"/>
    internal static string? DescribeApplication(MeshOptions options, IEnumerable<string> services) =>
        ApplicationConflict.Describe(GetApplicationRoles(options, [.. services]));

    /// <summary>
    /// Returns the roles that identify the application. Only replicas need them, because a node with seeds names the cluster that it joins.
    /// </summary>
    private static IEnumerable<string> GetApplicationRoles(MeshOptions options, string[] services)
    {
        if (!options.Node.IsReplica || options.ApplicationName is not { Length: > 0 } application)
        {
            return [];
        }

        var classes = options.Services
            .Where(service => service.Type is not null && services.Contains(service.Name))
            .Select(service => (service.Name, GetClassName(ServiceClass.GetUserClass(service.Type!))));
        return ApplicationMonitor.GetRoles(application, classes);
    }

    private static IEnumerable<string> GetPacingRoles(MeshOptions options, string[] durable) => durable
        .Where(service => durable.Contains(LimitStatus.Service)
            && options.DefinitionOf(service).Type is { GenericTypeArguments: [var contract, ..] } && WorkflowArguments.IsWorkflow(contract))
        .Select(service => string.Create(
            CultureInfo.InvariantCulture, $"{NodeRoles.ConcurrentStartsPrefix}{service}:{options.ConcurrentStarts}"));

    private static string BuildNodeHocon(MeshOptions options, string[] services, int dataPort, Config own)
    {
        var node = options.Node;
        var keyed = services.Where(service => options.DefinitionOf(service).IsKeyed);
        var typed = services.Where(service => options.DefinitionOf(service).Type is { } type && ServiceClass.GetUserClass(type) != type);
        var strict = services.Where(service => options.DefinitionOf(service).IsStrict);
        string[] durable = [.. services.Where(service => options.DefinitionOf(service).IsDurable)];
        string[] receiving = [.. services.Where(service => options.DefinitionOf(service).ReceivesMessages)];
        string[] roles =
        [
            .. NodeRoles.Of(node, services, keyed, strict, dataPort),
            .. typed.Select(service => NodeRoles.TypedPrefix + service),
            .. durable.Select(service => NodeRoles.DurablePrefix + service),
            .. receiving.Select(service => NodeRoles.MailPrefix + service),
            .. durable.Select(service => (Name: service, State: DurableServices.FindStateType(options.DefinitionOf(service))))
                .Where(service => service.State is not null)
                .Select(service => $"{NodeRoles.StatePrefix}{service.Name}:"
                    + StateVersion.Compute(service.State!, options.Json, options.EntryTypes.GetValueOrDefault(service.Name))),
            .. options.Subscriptions.Select(subscription => subscription.ToRole()),
            .. options.TransientTopics.Select(topic => NodeRoles.TransientTopicPrefix + topic),
            .. options.Schedules.Select(schedule => ScheduleRoles.Create(schedule.Key, schedule.Value.Hash)),
            .. options.StoreId is { } store ? [NodeRoles.StorePrefix + store] : Array.Empty<string>(),
            .. receiving.Length > 0 ? [GetReadLeaseRole(options.Lease.ReadDuration)] : Array.Empty<string>(),
            .. receiving.Length > 0 && options.Lease.ConfirmReads ? [NodeRoles.ConfirmsReads] : Array.Empty<string>(),
            .. node.ClusterName is { } cluster ? [NodeRoles.ClusterNamePrefix + cluster] : Array.Empty<string>(),
            .. GetApplicationRoles(options, services),
            .. GetPacingRoles(options, durable),
            NodeRoles.NamePrefix + node.Name,
        ];
        return string.Create(CultureInfo.InvariantCulture, $$"""
            akka {
              {{BuildRefusedSerializers(options.Serializers)}}
              {{ModuleSerializers.BuildHocon(own)}}
              remote.trusted-selection-paths = {{List(SelectionPaths.Union(own.GetStringList("akka.remote.trusted-selection-paths")))}}
              remote.dot-netty.tcp {
                hostname = {{SettingsTree.Quote(node.BindHostname)}}
                port = {{node.Port}}
                public-hostname = {{SettingsTree.Quote(HostName.AddBrackets(node.Hostname))}}
                public-port = {{node.Port}}
              }
              cluster {
                roles = {{List(CompactRoles.Pack(roles))}}
                {{(node.IsReplica ? "" : $"role.voter.min-nr-of-members = {Voters.Majority(Voters.Of(node).Length)}")}}
              }
              coordinated-shutdown.phases { {{BuildDrainPhase(options, own)}} }
              coordinated-shutdown.phases { {{BuildRoutesPhase(options, own)}} }
              extensions = {{List(Extensions.Union(own.GetStringList("akka.extensions")))}}
            }
            """);
    }

    private static string GetReadLeaseRole(TimeSpan readLease) =>
        string.Create(CultureInfo.InvariantCulture, $"{NodeRoles.ReadLeasePrefix}{Math.Ceiling(readLease.TotalMilliseconds)}");

    /// <summary>
    /// Returns HOCON that disables the Akka serializers that create types by name, except those that the deployment lists.
    /// </summary>
    private static string BuildRefusedSerializers(ImmutableArray<string> named) => string.Concat(KnownSerializers.OptIn
        .Where(serializer => !named.Contains(serializer.Type))
        .Select(serializer => $$"""
            actor.serializers.{{serializer.Alias}} = "Mesh.Serialization.RefusingSerializer, Mesh.Actors"
            actor.serialization-settings.{{serializer.Alias}} {
              refused = {{SettingsTree.Quote(serializer.What)}}, original = {{SettingsTree.Quote(serializer.Type)}}, identifier = {{serializer.Identifier}}
            }

            """));

    /// <summary>Configures the phase of the drain. Its timeout is slightly longer than the drain, which ends at its own timeout.</summary>
    private static string BuildDrainPhase(MeshOptions options, Config own)
    {
        var (phase, timeout) = (GetDrainPhase(options), $"{(int)options.Drain.Timeout.TotalMilliseconds + 250}ms");
        var earlier = own.GetStringList(PhasesBeforeLeave, [CoordinatedShutdown.PhaseClusterShardingShutdownRegion]);
        return options.HasApplicationActors
            ? $"{phase} {{ timeout = {timeout}, depends-on = {List(earlier)} }}\ncluster-leave.depends-on = [{phase}]"
            : $"{phase}.timeout = {timeout}";
    }

    /// <summary>The timeout leaves a second to report the messages that the routes could not store.</summary>
    private static string BuildRoutesPhase(MeshOptions options, Config own)
    {
        var earlier = own.GetStringList("akka.coordinated-shutdown.phases.cluster-exiting-done.depends-on", [CoordinatedShutdown.PhaseClusterExiting]);
        return $"{RoutesPhase} {{ timeout = {(int)options.Drain.Timeout.TotalMilliseconds + 1000}ms, depends-on = {List(earlier)} }}\n"
            + $"cluster-exiting-done.depends-on = [{RoutesPhase}]";
    }

    private static string List(IEnumerable<string> entries) => $"[{string.Join(", ", entries.Select(SettingsTree.Quote))}]";
}
