using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Client;
using Akka.Event;
using Akka.Hosting;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Remoting;
using Mesh.Routing;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Registers a node's actor system, and starts its actors.</summary>
internal static class ActorSystemHosting
{
    /// <param name="services">The host's service collection.</param>
    /// <param name="builder">Has the callbacks of <c>ConfigureAkka</c>, if there are any.</param>
    /// <param name="isReplica">See <see cref="ReplicaHosting.IsReplicaApplication"/>.</param>
    public static void AddActorSystem(this IServiceCollection services, MeshBuilder builder, bool isReplica)
    {
        if (builder.AkkaCallbacks is { } configure)
        {
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ApplicationAkka>(provider, configure));
            services.AddSingleton<ApplicationStartup>();
            services.AddSingleton(provider => new DispatcherCheck(builder.Calls.Contexts.HasOwnContext, provider));
        }

        services.AddSingleton<ActorSystemSettings>();
        services.AddSingleton<ResolveCacheRelease>();
        services.AddSingleton(new TellGate { IsUsed = builder.Typed.Any(service => service.RequestTypes.Contains(typeof(IActors))) });
        services.AddSingleton(provider => new AllowedMessages(builder.MessageTypes, provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh")));
        services.AddHostedService(_ => new AkkaHostCheck(services));
        services.AddAkka(builder.SystemName, Configure);
        services.ConfigureActorSystem(builder.ActorRefs, isReplica);
    }

    private static void Configure(AkkaConfigurationBuilder akka, IServiceProvider provider)
    {
        akka.AddSetup(provider.GetRequiredService<RemotingSetup>())
            .AddSetup(provider.GetRequiredService<MeshRuntime>().DowningSetup)
            .AddSetup(provider.GetRequiredService<AllowedMessages>())
            .AddSetup(provider.GetRequiredService<NodeModules>())
            .WithActors((system, registry) =>
            {
                Cluster.Get(system).RegisterOnMemberUp(provider.GetRequiredService<Uptime>().MarkUp);
                return StartAsync(system, registry, provider);
            });
        provider.GetService<ApplicationStartup>()?.AddTo(akka);
        ConfigureLoggers(akka, provider.GetRequiredService<DroppedMessages>());
    }

    /// <summary>Keeps the loggers and the log filters that the application has chosen. Akka.NET uses only one setup of filters.</summary>
    private static void ConfigureLoggers(AkkaConfigurationBuilder akka, DroppedMessages dropped)
    {
        LogFilterBase[] filters = [dropped, .. akka.Setups.OfType<LogFilterSetup>().SelectMany(setup => setup.Filters)];
        akka.Setups.RemoveWhere(setup => setup is LogFilterSetup);
        akka.AddSetup(new LogFilterSetup(filters));
        if (!akka.Configuration.Value.HasPath("akka.loggers"))
        {
            akka.ConfigureLoggers(loggers => loggers.AddLoggerFactory());
        }
    }

    /// <summary>
    /// Configures the actor system when it is first resolved. Akka's own callback runs too early: when an application maps its health checks,
    /// which must not take a port yet.
    /// </summary>
    private static void ConfigureActorSystem(this IServiceCollection services, ActorRefJsonConverter? actorRefs, bool isReplica)
    {
        var create = services.Single(service => service.ServiceType == typeof(ActorSystem)).ImplementationFactory!;
        services.Replace(ServiceDescriptor.Singleton(provider =>
        {
            provider.GetRequiredService<AkkaConfigurationBuilder>().AddHocon(
                provider.GetRequiredService<ActorSystemSettings>().Build(), HoconAddMode.Prepend);
            var system = (ExtendedActorSystem)create(provider);
            actorRefs?.System = system;
            provider.GetRequiredService<ResolveCacheRelease>().System = system;
            if (isReplica)
            {
                new SingletonRefusal(provider.GetRequiredService<MeshRuntime>().End).AddTo(system.ActorPipelineResolver);
            }

            return (ActorSystem)system;
        }));
    }

    private static async Task StartAsync(ActorSystem system, IActorRegistry registry, IServiceProvider provider)
    {
        var (runtime, services) = (provider.GetRequiredService<MeshRuntime>(), provider.GetRequiredService<ServiceStartup>());
        runtime.Identify(system);
        LogUnread(provider.GetRequiredService<Deployment>(), runtime.Options, provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh"));
        if (runtime.Plane.Identity is { UsesPinning: false })
        {
            TlsPlatform.Current.Report(runtime.Node);
        }

        if (!SerializerList.IsComplete)
        {
            runtime.Node.Log.SerializerCheckIncomplete();
        }

        if (SerializationSelfTest.Run(system, NamedSerializers.Find(system, runtime.Options)) is { IsEmpty: false } faults)
        {
            runtime.End(ExitCode.BadConfiguration, string.Join(' ', faults));
            services.OnActorsStarted(ActorRefs.Nobody);
            return;
        }

        var context = new FeatureContext(new NodeQueryClient(system, runtime.State, runtime.Queries), runtime.Lifecycle.LeaveFor)
        {
            Exit = runtime.End,
        };
        ImmutableArray<(string, FeatureActor)> features =
        [
            .. from feature in runtime.Features
               let actor = feature.DescribeActor(context)
               where actor is not null
               select (feature.Name, actor),
        ];
        var mesh = system.ActorOf(ActorProps.Create(() => new MeshActor(runtime, features)), "mesh");
        ((ExtendedActorSystem)system).SystemActorOf(ActorProps.Create(() => new RootWatcher(mesh, runtime.Lifecycle.OnActorStopped)), "mesh-watcher");
        var router = await mesh.Ask<IActorRef>(MeshActor.GetRouter.Instance, TimeSpan.FromMinutes(1)).ConfigureAwait(false);
        registry.Register<MeshRouter>(router);
        await MessageRouteHosting.RegisterAsync(provider.GetRequiredService<MessageRouteSet>(), registry).ConfigureAwait(false);
        ClusterClientReceptionist.Get(system).RegisterService(router);
        ShutdownTasks.Add(CoordinatedShutdown.Get(system), runtime, provider.GetRequiredService<RouteShutdown>());
        services.OnActorsStarted(mesh);
    }

    private static void LogUnread(Deployment deployment, MeshOptions options, ILogger log)
    {
        var settings = deployment.Reader;
        foreach (var section in UnreadSections.Find(settings).Where(section => section.Meant is not null))
        {
            log.SectionUnread(section.ToString());
        }

        foreach (var (setting, why) in IneffectiveSettings.Find(options.Services, settings))
        {
            log.SettingHasNoEffect(setting, why);
        }

        foreach (var variable in deployment.Unread)
        {
            log.VariableUnread(variable.Name, variable.Why);
        }
    }
}
