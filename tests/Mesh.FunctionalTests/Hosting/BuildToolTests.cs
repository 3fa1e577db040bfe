using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>Tools that start an application's host during a build.</summary>
public sealed class BuildToolTests
{
    [Theory]
    [InlineData("GetDocument.Insider", true)]
    [InlineData("dotnet-swagger", true)]
    [InlineData("NSwag.AspNetCore.Launcher", true)]
    [InlineData("Shop", false)]
    public void IsBuildTool_EntryAssembly_RecognizesDocumentGenerators(string name, bool expected) =>
        Assert.Equal(expected, new RunningProgram(name, "/tools", IsTest: false).IsBuildTool);

    [Fact]
    public async Task AddMesh_BuildToolWhileApplicationRuns_UsesNeitherItsPortsNorItsStorage()
    {
        using var application = new TcpListener(IPAddress.Loopback, 0);
        application.Start();
        var port = ((IPEndPoint)application.LocalEndpoint).Port;
        var storage = Directory.CreateTempSubdirectory("mesh-build-tool-");
        var directory = storage.FullName.Replace('\\', '/');
        var hocon = ConfigurationFactory.ParseString($$"""
            mesh.node { port = {{port}}, seeds = ["127.0.0.1:{{port}}"] }
            mesh.state.directory = "{{directory}}/state"
            mesh.http.store = "{{directory}}/upstreams"
            mesh.audit.file = "{{directory}}/audit.log"
            {{BusyMachine.Limits}}
            """);
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddMeshFor(
            new RunningProgram("GetDocument.Insider", "/tools", IsTest: false), hocon, mesh => mesh.AddService<IVisits, Visits>());
        using var host = builder.Build();

        await Task.Run(() => host.StartAsync()).WaitAsync(Patience);
        var count = await host.Services.GetRequiredService<IMesh>().Get<IVisits>("a").Add();
        await host.StopAsync();

        Assert.Equal(1, count);
        Assert.False(application.Pending(), "The node connected to the configured seed.");
        Assert.Empty(storage.EnumerateFileSystemInfos());
        storage.Delete();
    }

    [MeshService("visits")]
    public interface IVisits
    {
        ValueTask<int> Add();
    }

    public sealed record VisitCount
    {
        public int Count { get; init; }
    }

    public sealed class Visits(IState<VisitCount> state) : IVisits
    {
        public ValueTask<int> Add()
        {
            state.Value = new() { Count = state.Value.Count + 1 };
            return new(state.Value.Count);
        }
    }
}
