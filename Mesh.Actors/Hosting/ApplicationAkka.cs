using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.DistributedData;
using Akka.Hosting;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Runs the callbacks of <c>ConfigureAkka</c>, and keeps the settings that they have made.</summary>
/// <param name="configure">The callbacks.</param>
/// <param name="options">The node's options.</param>
/// <param name="deployment">The deployment's configuration, which overrides settings in code.</param>
internal sealed class ApplicationAkka(Action<AkkaConfigurationBuilder, IServiceProvider> configure, MeshOptions options, Deployment deployment)
{
    private const int AnyDataPort = 1;

    /// <summary>The application's settings, above the defaults that fit an application's actors. Empty before <see cref="Configure"/>.</summary>
    public Config Settings { get; private set; } = Config.Empty;

    /// <summary>The <see cref="Settings"/> with the deployment's overrides.</summary>
    public Config DeployedSettings => MergedConfig.Create(deployment.Hocon, Settings);

    /// <summary>The application's cluster roles, which the node has in addition to <c>mesh.node.roles</c>.</summary>
    public ImmutableArray<string> Roles => [.. Settings.GetStringList(ControlledSettings.Roles, [])];

    /// <exception cref="MeshConfigurationException">The application has set something that Mesh controls.</exception>
    public void Configure(AkkaConfigurationBuilder akka, IServiceProvider provider)
    {
        akka.AddHocon(GetSettingsOfLibraries(AkkaConfig.Build(options, [], AnyDataPort)), HoconAddMode.Prepend);
        var before = akka.Configuration.Value;
        configure(akka, provider);
        var after = akka.Configuration.Value;

        ImmutableArray<string> errors =
        [
            .. ControlledSettings.FindConflicts(before, after, AkkaConfig.Build(options, [], AnyDataPort, after)),
            .. ControlledSettings.CheckProvider(akka.ActorRefProvider.GetOrElse(ProviderSelection.Cluster.Instance)),
            .. ControlledSettings.CheckLease(options.Lease, MergedConfig.Create(deployment.Hocon, after)),
        ];
        if (!errors.IsEmpty)
        {
            throw new MeshConfigurationException(errors);
        }

        Settings = MergedConfig.Create(after, ApplicationDefaults.Create(MergedConfig.Create(deployment.Hocon, after)));
        akka.WithActorRefProvider(ProviderSelection.Cluster.Instance);
    }

    /// <summary>
    /// Returns Mesh's values for the settings of Akka's libraries. Calls such as <c>WithClustering</c> append the defaults of those libraries.
    /// Mesh sets its values first, so that such a default neither replaces them nor counts as a choice of the application.
    /// </summary>
    private static Config GetSettingsOfLibraries(Config mesh)
    {
        var (settings, defaults) = (new HoconObject(), SettingsTree.Leaves(DistributedData.DefaultConfig()));
        foreach (var (path, value) in SettingsTree.Leaves(mesh))
        {
            if (path.StartsWith("akka.actor.serializers.akka-", StringComparison.Ordinal)
                || (defaults.TryGetValue(path, out var library) && library.ToString() != value.ToString()))
            {
                HoconTree.Set(settings, [.. SettingsTree.Parts(path)], mesh.GetValue(path));
            }
        }

        return HoconTree.ConfigOf(settings);
    }
}
