using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh;

/// <summary>Adds a Mesh node to an application that uses a .NET host builder.</summary>
public static class MeshHostBuilderExtensions
{
    /// <summary>
    /// Adds one Mesh node to the host. Unlike <see cref="MeshHosting.AddMesh(IServiceCollection, Config, Action{MeshBuilder})"/>, this
    /// method reads settings from the host's configuration.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the host builder, such as <c>WebApplicationBuilder</c>.</typeparam>
    /// <param name="builder">The host builder.</param>
    /// <param name="configure">Adds the services that this node offers, and changes settings.</param>
    /// <remarks>
    /// <para>
    /// Settings come from these sources, from lowest to highest precedence: <c>reference.conf</c>, code (<paramref name="configure"/>),
    /// HOCON files (<see cref="MeshBuilder.AddHoconFile"/>), the host's configuration, and environment variables such as
    /// <c>MESH_PORT</c>.
    /// </para>
    /// <para>
    /// In the host's configuration, the section <c>Mesh</c> has the same keys as <c>mesh</c> in HOCON. Mesh reads <c>appsettings.json</c>
    /// and all other configuration providers that were added before this method is called. Startup fails if a later provider
    /// changes the section.
    /// </para>
    /// <para>
    /// When a test runs the application with <c>WebApplicationFactory</c>, the node uses free ports and forms its own cluster, regardless
    /// of the configuration. The same applies while a build tool runs the application to generate an OpenAPI document. In that case, the
    /// node also keeps its state in memory.
    /// </para>
    /// </remarks>
    /// <exception cref="MeshConfigurationException">
    /// The configuration is invalid. The exception lists each error and its source.
    /// </exception>
    /// <exception cref="InvalidOperationException">The host already has a node.</exception>
    public static TBuilder AddMesh<TBuilder>(this TBuilder builder, Action<MeshBuilder>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ExitCodeOnFault.Register();
        if (builder.Services.Any(service => service.ServiceType == typeof(MeshRuntime)))
        {
            throw new InvalidOperationException(
                "This host already has a Mesh node. Call AddMesh only once, and add all services in that call.");
        }

        MeshOutboxHosting.ThrowIfAdded(builder.Services);
        var mesh = new MeshBuilder();
        ServiceFolder.Configure(mesh, builder.Services);
        configure?.Invoke(mesh);
        var config = ProgramConfig.Load(mesh, builder);
        var deployment = new Deployment(config.Hocon) { Unread = config.Unread };
        var program = RunningProgram.Current;
        if (program.IsBuildTool || ProgramUnderTest.IsRunning())
        {
            builder.Services.AddSingleton(new TestDatabase(TestOverrides.Watch(builder)));
            ProgramUnderTest.AddMesh(builder.Services, deployment, mesh, program);
        }
        else
        {
            LateSettings.Refuse(builder, nameof(AddMesh));
            builder.Services.AddMesh(deployment, mesh, Safeguards.All).AddProcess();
        }

        return builder;
    }
}
