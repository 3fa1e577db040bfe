using System.Collections.Concurrent;
using Mesh.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>An application whose node exits before it has joined a cluster, and whose host keeps running.</summary>
public sealed class ExitedNodeTests
{
    [Fact]
    public async Task SendAsync_NodeExitsWhileStarting_FailsWithTheReasonAndReportsTheExit()
    {
        var exitCode = new RecordedExitCode();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddSingleton<ProcessExitCode>(exitCode);
        builder.AddMesh(mesh => mesh.ForTest().Set("mesh.node.seeds", $"127.0.0.1:{Ports.Free()}")); // no seed runs
        using var host = builder.Build();
        await Task.Run(() => host.StartAsync()).WaitAsync(Patience);
        var client = host.Services.GetRequiredService<MeshClient>();
        var waiting = client.SendAsync("echo", "a", default).AsTask();

        host.Services.GetRequiredService<MeshRuntime>().End(ExitCode.BadConfiguration, "mesh.node.name is taken.");

        Assert.Contains(host.Services.GetRequiredService<IMeshState>().Readiness.Checks, check => check is { Name: "drain", Passes: false });
        RequestResult[] results = [await waiting.WaitAsync(Patience), await client.SendAsync("echo", "a", default)];
        Assert.All(results, result => Assert.Equal((Outcome.Unreachable, Reason.NoCandidate), (result.Outcome, result.Reason)));
        Assert.All(results, result => Mentions.All(result.Detail!, "exited with code 78", "mesh.node.name is taken", "Correct the configuration"));
        await Eventually.Async(() => exitCode.Value == ExitCode.BadConfiguration, () => $"The exit code is {exitCode.Value}.", Patience);
        await Eventually.Async(() => !exitCode.Errors.IsEmpty, () => "Standard error is empty.", Patience);
        await host.StopAsync().WaitAsync(Patience);
        Assert.Equal(["mesh.node.name is taken."], exitCode.Errors);
    }

    private sealed class RecordedExitCode : ProcessExitCode
    {
        public override int Value { get; set; }

        public ConcurrentQueue<string> Errors { get; } = new();

        public override void PrintError(string text) => Errors.Enqueue(text);
    }
}
