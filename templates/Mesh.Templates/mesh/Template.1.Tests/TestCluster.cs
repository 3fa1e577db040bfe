using Mesh;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Time.Testing;

namespace Template._1.Tests;

internal static class TestCluster
{
    /// <summary>Starts three nodes in memory, with the program's services and settings. They never use the program's database.</summary>
    public static Task<MeshTestCluster> StartAsync(Action<string> log) => MeshTestCluster.StartAsync(
        nodes: 3,
        new FakeTimeProvider(),
        MeshSetup.Configure,
        new() { Configuration = new ConfigurationBuilder().AddJsonFile("appsettings.json").Build(), Log = log });
}
