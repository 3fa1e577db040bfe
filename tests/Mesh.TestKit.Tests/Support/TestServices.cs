using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>Starts clusters with the services of these tests.</summary>
internal sealed class TestServices(ITestOutputHelper output)
{
    public FakeTimeProvider Clock { get; } = new();

    public Store Store { get; } = new();

    public Task<MeshTestCluster> StartAsync(int nodes, string hocon = "") => MeshTestCluster.StartAsync(
        nodes,
        Clock,
        mesh => mesh.AddService<Counter>("counter").AddService<Note>("note").AddService<Slow>("slow"),
        new()
        {
            Services = services => services.AddSingleton(Store),
            Hocon = $"mesh.services.counter.passivate-after = 30m\n{hocon}",
            Timeout = TimeSpan.FromMinutes(2), // on a busy machine, Pass takes twice the time that it simulates
            Log = output.WriteLine,
        });

    /// <summary>Sends a request for the key "anna"; returns its answer, or how it ended.</summary>
    public static async Task<string> SendAsync(MeshTestCluster cluster, string service, string payload = "")
    {
        var result = await cluster.Client.SendAsync(service, "anna", Encoding.UTF8.GetBytes(payload));
        return result.IsReplied ? Encoding.UTF8.GetString(result.Payload.Span) : $"{result.Outcome} {result.Reason} {result.Detail}";
    }
}
