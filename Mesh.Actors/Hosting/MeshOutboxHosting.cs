using Akka.Configuration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh;

/// <summary>Lets an application send messages and events without running a node.</summary>
public static class MeshOutboxHosting
{
    /// <summary>
    /// Enables <see cref="IMeshOutbox"/> and <c>DbContext.Messages()</c> in a process that only sends. The process needs the cluster's
    /// PostgreSQL database. It opens no port, and does not join the cluster.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the host builder, such as <c>WebApplicationBuilder</c>.</typeparam>
    /// <param name="builder">The host builder. The host need not be started.</param>
    /// <param name="configure">
    /// Names the database, and adds JSON options, context types, filters and authorization. You can pass
    /// the method that configures your nodes: its services do not run in this process, and only supply their <c>[Authorize]</c> attributes
    /// and event types. The nodes run the send filters that this process lacks on delivery, and always evaluate authorization.
    /// </param>
    /// <exception cref="MeshConfigurationException">The configuration is invalid, or has a key that a node would not accept.</exception>
    /// <exception cref="InvalidOperationException">The host already has a node or an outbox.</exception>
    public static TBuilder AddMeshOutbox<TBuilder>(this TBuilder builder, Action<MeshBuilder>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        ThrowIfAdded(services);
        StoredDataCommand.ExitIfRequested();
        var mesh = new MeshBuilder();
        configure?.Invoke(mesh);
        if (mesh.Faults.Count > 0)
        {
            throw new MeshConfigurationException([.. mesh.Faults]);
        }

        if (ProgramUnderTest.IsRunning())
        {
            services.AddSingleton(new TestDatabase(TestOverrides.Watch(builder)));
        }
        else
        {
            LateSettings.Refuse(builder, nameof(AddMeshOutbox));
        }

        var hocon = ProgramConfig.Load(mesh, builder).Hocon;
        var maxPayloadBytes = ValidateAndReadMaxPayload(hocon);
        services.AddSingleton(new ServiceRegistrations(services)).AddSingleton(mesh.Features).AddSingleton(new TypedServiceSet([]));
        mesh.Calls.AddTo(services, mesh.Json);
        services.AddSingleton<SenderStore>(provider => new DatabaseSenderStore(() => CreateStoreProvider(mesh, hocon, provider)));
        services.AddSingleton(provider => CreateSettings(mesh, maxPayloadBytes, provider));
        services.AddOutbox(mesh.Typed, static _ => TimeProvider.System);
        return builder;
    }

    internal static void ThrowIfAdded(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(SenderStore)))
        {
            throw new InvalidOperationException(
                "This host already has a Mesh outbox. Call either AddMesh, which includes the outbox, or AddMeshOutbox, and call it once.");
        }
    }

    private static IStoreProvider CreateStoreProvider(MeshBuilder mesh, Config hocon, IServiceProvider provider)
    {
        string[] settings = ["mesh.state.postgres", ClusterOptionsReader.Postgres];
        var connectionString = settings.Select(setting => hocon.GetString(setting)).FirstOrDefault(value => value is { Length: > 0 })
            ?? throw new InvalidOperationException(
                "Cannot send messages, because AddMeshOutbox has no database. Call UsePostgresCluster with the nodes' connection string.");
        var state = new StateOptions(new PostgresStoreProvider(connectionString));
        return (mesh.Postgres ?? new()).ApplyTo(state, provider).Provider!;
    }

    /// <summary>Checks the keys as a node does, so that this process can share its configuration with the nodes.</summary>
    private static int ValidateAndReadMaxPayload(Config hocon)
    {
        var reader = new SettingsReader(hocon, MeshConfig.Reference(Environment.GetEnvironmentVariable));
        foreach (var fault in ConfigKeyChecker.Faults(reader))
        {
            reader.Fault(fault); // the reader removes passwords
        }

        var maxPayloadBytes = RequestLimits.ReadMaxPayload(reader);
        return reader.Faults.IsEmpty ? maxPayloadBytes : throw new MeshConfigurationException(reader.Faults);
    }

    private static OutboxSettings CreateSettings(MeshBuilder mesh, int maxPayloadBytes, IServiceProvider provider)
    {
        var log = provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh");
        var pipeline = provider.GetRequiredService<CallPipeline>();
        return new(maxPayloadBytes, static _ => null, mesh.Json, pipeline.GetSendFilters, new ThrottledLog(log, TimeProvider.System))
        {
            EventTypes = new(mesh.Typed.Select(service => service.Contract)),
            IsTransient = mesh.TransientTopics.Contains,
        };
    }
}
