using System.Collections.Immutable;
using Akka.Configuration;
using Akka.Hosting;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Inspection;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Mesh;

/// <summary>Adds a Mesh node to a host.</summary>
public static class MeshHosting
{
    /// <summary>
    /// Adds one Mesh node to the host, with the given HOCON configuration. To use the node, inject <see cref="MeshClient"/> or
    /// <see cref="IMeshState"/>. Actor code can inject <c>ActorSystem</c> and an <see cref="IRequiredActor{TActor}"/> of
    /// <see cref="MeshRouter"/>.
    /// </summary>
    /// <param name="services">The service collection to add the node to.</param>
    /// <param name="hocon">The deployment's configuration. To load files, use <see cref="MeshConfig.Load"/>.</param>
    /// <param name="configure">Adds the services that this node offers.</param>
    /// <remarks>
    /// <para>
    /// Mesh creates the node's services when the host starts, so their constructors can take any of the types above. If a service cannot be
    /// created, startup fails with a <see cref="MeshConfigurationException"/>.
    /// </para>
    /// <para>
    /// When the node shuts itself down, the host stops. The process exits with the node's <see cref="ExitCode"/>, unless the application
    /// sets another code.
    /// </para>
    /// </remarks>
    /// <exception cref="MeshConfigurationException">The configuration is invalid. The exception lists all errors.</exception>
    public static IServiceCollection AddMesh(
        this IServiceCollection services,
        Config hocon,
        Action<MeshBuilder>? configure = null) => services.AddMeshFor(RunningProgram.Current, hocon, configure);

    /// <summary>Adds the configured node, or an isolated node if a build tool runs the application.</summary>
    internal static IServiceCollection AddMeshFor(
        this IServiceCollection services, RunningProgram program, Config hocon, Action<MeshBuilder>? configure)
    {
        if (!program.IsBuildTool)
        {
            return services.AddMesh(hocon, configure, Safeguards.All).AddProcess();
        }

        var builder = new MeshBuilder { IsConfigured = true };
        configure?.Invoke(builder);
        return ProgramUnderTest.AddMesh(services, new Deployment(hocon.WithFallback(builder.Settings)), builder, program);
    }

    /// <summary>Adds what a process of its own needs besides the node: Mesh.Node has its own ways.</summary>
    internal static IServiceCollection AddProcess(this IServiceCollection services)
    {
        ExitCodeOnFault.Register();
        StoredDataCommand.AddIfRequested(services);
        return services
            .AddSingleton<PortGuard>()
            .AddSingleton<HeldPorts>()
            .AddSingleton<IPostConfigureOptions<HostOptions>, ShutdownTimeoutSetup>()
            .AddHostedService<ExitCodeOnStop>();
    }

    /// <summary>Adds a node without some of its safeguards: for tests only.</summary>
    internal static IServiceCollection AddMesh(
        this IServiceCollection services,
        Config hocon,
        Action<MeshBuilder>? configure,
        Safeguards safeguards)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(hocon);

        var builder = new MeshBuilder { IsConfigured = true };
        configure?.Invoke(builder);
        return services.AddMesh(new Deployment(hocon.WithFallback(builder.Settings)), builder, safeguards);
    }

    /// <summary>Adds a node whose services and configuration are known.</summary>
    internal static IServiceCollection AddMesh(
        this IServiceCollection services, Deployment deployment, MeshBuilder builder, Safeguards safeguards)
    {
        AkkaHostCheck.ThrowIfAkkaWasAdded(services, allowedCalls: 0);
        builder.UseRegistrations(new ServiceRegistrations(services));
        var hocon = deployment.Hocon;
        var machine = NodeEnvironment.OfThisMachine with
        {
            NameSuffix = builder.NameSuffix,
            IsDevelopment = builder.IsDevelopment || IsDevelopment(services),
        };
        var (read, faults) = MeshOptionsReader.Read(hocon, Environment.GetEnvironmentVariable, machine);
        if (!faults.IsEmpty || builder.Faults.Count > 0)
        {
            throw new MeshConfigurationException([.. faults, .. builder.Faults]);
        }

        var options = (read! with { State = builder.State ?? read.State, Json = builder.Json, HasApplicationActors = builder.AkkaCallbacks is not null })
            .WithServices(builder.Services).WithCollections(builder.Typed)
            .WithTopics(builder.Typed).WithTransientTopics(builder).WithSchedules(builder).WithStore(hasRoutes: builder.Routes.Count > 0);

        ImmutableArray<string> unfit =
        [
            .. options.Services.SelectMany(service => ServiceDefinitionReader.FaultsOf(service, options.Json)),
            .. options.ValidateStores(builder.Typed),
            .. TopicValidator.Validate(builder.Typed, options.DefinitionOf, typeof(TopicService)),
            .. TopicValidator.ValidateTransient(options.TransientTopics, options.Subscriptions, options.DefinitionOf),
            .. ScheduleRegistration.Validate(options.Schedules, options.DefinitionOf, hasStore: options.State.Provider is not null),
            .. ReplicaHosting.ValidateServices(options, builder.HasSeedsOfTest, safeguards),
        ];
        if (!unfit.IsEmpty)
        {
            throw new MeshConfigurationException(unfit);
        }

        options = options.Node.IsReplica ? options : options with { Node = WithStoredVoters(options.Node) };
        if (!NodeOptionsReader.IsLoopback(options.Node.Hostname)) // it was checked with the seeds, and the stored voters may be this node alone
        {
            options = options with { Formation = options.Formation with { Alone = false } };
        }

        var (identity, unusable) = NodeCertificates.Read(options.Tls, options.Node, TimeProvider.System);
        if (!unusable.IsEmpty)
        {
            throw new MeshConfigurationException(unusable);
        }

        services.AddSingleton(safeguards).AddSingleton(deployment).TryAddSingleton(TimeProvider.System);
        services.AddSingleton<NodeModules>();

        // Hosted services start in the order of their registration, and stop in the reverse order.
        services.AddRuntime(options);
        services.AddTls(identity);
        services.AddRemoting(options.Links.MaxConnections);
        services.AddAdministration(builder, options);
        services.AddHostedService<ConnectionServer>();
        services.AddActorSystem(builder, ReplicaHosting.IsReplicaApplication(options, builder.HasSeedsOfTest));
        builder.Extensions.ForEach(extension => extension.AddTo(services, deployment, options));
        services.AddServices(options);
        services.AddKeys(builder, options, safeguards);
        services.AddBackgroundWork(builder, options);
        services.AddMessageRoutes(builder.Routes, options.Json);
        services.AddHostedService<LeaveOnStop>();
        return services;
    }

    private static void AddAdministration(this IServiceCollection services, MeshBuilder builder, MeshOptions options)
    {
        services.AddSingleton(new TokenStore(options.Tokens)); // replaces the empty store of a gateway that was added first
        services.AddNodeQueries();
        services.AddSnapshots();
        services.AddWorkAdministration(builder.Typed);
        services.AddMeshInspection();
        services.AddMeshTelemetry();
    }

    private static void AddKeys(this IServiceCollection services, MeshBuilder builder, MeshOptions options, Safeguards safeguards)
    {
        var postgres = builder.Postgres ?? new();
        builder.Calls.AddTo(services, options.Json);
        services.AddTypedClient(options);
        services.AddTypedServices(builder.Typed, options.Services.Select(DurableServices.FindStateType).OfType<Type>(), builder.Features);
        services.AddStatefulKeys(options, safeguards, postgres);
        services.AddStore();
        services.AddCommits();
        services.AddApplicationTables();
        services.AddQueries();
        services.AddSingleton(provider => new StoredDataCheck(
            options, builder.Typed, builder.Calls.Contexts.CreateTypes(options.Json), postgres.ApplyTo(options.State, provider).Provider));
    }

    private static void AddBackgroundWork(this IServiceCollection services, MeshBuilder builder, MeshOptions options)
    {
        // No supervisor restarts the nodes that a test kills, so the suspects of a test cluster wait only if the test asks for it.
        services.AddCrashDetection(provider => provider.GetService<NodeSubstitutes>() is null ? PaceRules.DefaultWait : TimeSpan.Zero);
        services.AddJobs();
        services.AddEvents(builder.Typed, options.TransientTopics);
        services.AddNodeOutbox(builder.Typed);
        services.AddAdmission();
        services.AddMessages();
        services.AddJobWorkers();
        services.AddSweeps(options.Services);
        services.AddSchedules(options.Schedules, builder.RunsSchedules);
    }

    /// <summary>Every host builder registers its environment as an instance, before the application's services.</summary>
    private static bool IsDevelopment(IServiceCollection services) =>
        services.LastOrDefault(service => service.ServiceType == typeof(IHostEnvironment) && !service.IsKeyedService)?.ImplementationInstance
            is IHostEnvironment environment && environment.IsDevelopment();

    /// <summary>Reads the voters that the node has stored, if they have changed.</summary>
    private static NodeOptions WithStoredVoters(NodeOptions node)
    {
        try
        {
            return new VoterFile(node.Directory).Read() is { Voters.Number: > 0 } stored ? node with { StoredVoters = stored.Voters } : node;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new MeshConfigurationException([fault.Message]);
        }
    }

    /// <summary>
    /// Registers the handlers in the container, which disposes of each before the dependencies of its constructor.
    /// </summary>
    private static void AddServices(this IServiceCollection services, MeshOptions options)
    {
        foreach (var service in options.Services.Where(service => service is { Type: not null, IsKeyed: false }))
        {
            services.AddKeyedSingleton(service.Name, (provider, _) => (IServiceHandler)ActivatorUtilities.CreateInstance(
                provider, service.Type!, provider.GetRequiredService<TypedServiceSet>().Find(service.Name) is { } typed ? [typed] : []));
        }

        services.AddSingleton<ServiceStartup>();
        services.AddHostedService(provider => provider.GetRequiredService<ServiceStartup>()); // starts after Akka's
    }
}
