using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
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
        configure(akka, provider);
        var after = akka.Configuration.GetOrElse(Config.Empty);

        ImmutableArray<string> errors =
        [
            .. ControlledSettings.FindConflicts(after, AkkaConfig.Build(options, [], AnyDataPort, after)),
            .. ControlledSettings.CheckProvider(akka.ActorRefProvider.GetOrElse(ProviderSelection.Cluster.Instance)),
            .. ControlledSettings.CheckLease(options.Lease, MergedConfig.Create(deployment.Hocon, after)),
        ];
        if (!errors.IsEmpty)
        {
            throw new MeshConfigurationException(errors);
        }

        Settings = MergedConfig.Create(after, ApplicationDefaults.Create(MergedConfig.Create(deployment.Hocon, after), options.Lease.ExitAfter));
        akka.WithActorRefProvider(ProviderSelection.Cluster.Instance);
    }
}
