using System.Collections;
using Akka.Configuration;
using Mesh.Hosting;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh;

/// <summary>Adds a Mesh node to a program that has a host builder.</summary>
public static class MeshHostBuilderExtensions
{
    /// <summary>
    /// Adds one node to the host, as <see cref="MeshHosting.AddMesh(IServiceCollection, Config, Action{MeshBuilder})"/> does, with the host's
    /// configuration.
    /// </summary>
    /// <typeparam name="TBuilder">The host's builder, such as that of an ASP.NET Core application.</typeparam>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configure">Adds the services that this node offers, and settings.</param>
    /// <remarks>
    /// Where a setting comes from, the later one wins: <c>reference.conf</c>; code (<paramref name="configure"/>); HOCON files
    /// (<see cref="MeshBuilder.AddHoconFile"/>); the host's configuration, in the section <c>Mesh</c> with the keys of <c>mesh</c> in HOCON:
    /// <c>appsettings.json</c> and all else that it is made of when this method is called; environment variables (<c>MESH_PORT</c>).
    /// <para>
    /// In a program that a test runs by <c>WebApplicationFactory</c>, the node has free ports and a cluster of its own, whatever is configured.
    /// The same applies while a build tool runs the program to generate an OpenAPI document; that node also keeps its state in memory.
    /// </para>
    /// </remarks>
    /// <exception cref="MeshConfigurationException">The configuration can't be used; lists every fault with its source.</exception>
    /// <exception cref="InvalidOperationException">The host has a node already.</exception>
    public static TBuilder AddMesh<TBuilder>(this TBuilder builder, Action<MeshBuilder>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ExitCodeOnFault.Register();
        if (builder.Services.Any(service => service.ServiceType == typeof(MeshRuntime)))
        {
            throw new InvalidOperationException("This host has a node already: call AddMesh once, and add all services there.");
        }

        var mesh = new MeshBuilder();
        ServiceFolder.Configure(mesh, builder.Services);
        configure?.Invoke(mesh);
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(one => (string)one.Key, one => (string)one.Value!);
        var config = ProgramConfig.Load(mesh, builder.Configuration, builder.Environment.ContentRootPath, variables);
        var deployment = new Deployment(config.Hocon) { Unread = config.Unread };
        var program = RunningProgram.Current;
        if (program.IsBuildTool || ProgramUnderTest.IsRunning())
        {
            ProgramUnderTest.AddMesh(builder.Services, deployment, mesh, program);
        }
        else
        {
            builder.Services.AddMesh(deployment, mesh, Safeguards.All).AddProcess();
        }

        return builder;
    }
}
