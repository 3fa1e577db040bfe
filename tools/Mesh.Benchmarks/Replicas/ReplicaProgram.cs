using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Replicas;

[MeshService("stored")]
internal interface IStoredService
{
    ValueTask<int> AddAsync();
}

[MeshService("stateless")]
internal interface IStatelessService
{
    ValueTask RunAsync();
}

internal sealed record StoredCount
{
    public int Value { get; init; }
}

/// <summary>A replica with default settings, one stateless service and some stored services. Its environment configures it.</summary>
/// <remarks>This file uses no other file and only the public API of 1.7.0, so it can be compiled against that release.</remarks>
internal static class ReplicaProgram
{
    internal const string Verb = "replica-process";

    /// <summary>The variable with the number of stored services.</summary>
    internal const string ServicesVariable = "BENCHMARKS_SERVICES";

    internal static async Task<int> RunAsync()
    {
        var answers = Console.Out;
        Console.SetOut(Console.Error);
        var services = int.Parse(Environment.GetEnvironmentVariable(ServicesVariable)!, null);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddEnvironmentVariables(); // for settings such as Mesh__Cluster__StandAside
        builder.AddMesh(mesh =>
        {
            mesh.AddService<IStatelessService, StatelessService>();
            for (var index = 0; index < services; index++)
            {
                mesh.AddService<IStoredService, StoredService>($"stored-{index}");
            }
        });
        using var host = builder.Build();
        await host.StartAsync();
        var state = host.Services.GetRequiredService<IMeshState>();
        new Thread(() => Answer(state, answers)) { IsBackground = true, Name = "commands" }.Start();
        await host.WaitForShutdownAsync();
        return Environment.ExitCode;
    }

    /// <summary>Answers each line of the input with the number of healthy members, and the processor time in ticks.</summary>
    private static void Answer(IMeshState state, TextWriter answers)
    {
        while (Console.ReadLine() is not null)
        {
            var members = state.View.Members.Count(member => member is { Reachable: true, Status: Akka.Cluster.MemberStatus.Up });
            answers.WriteLine($"{(state.Readiness.IsReady ? members : 0)} {Environment.CpuUsage.TotalTime.Ticks}");
        }

        // The controlling process has exited.
        using var process = Process.GetCurrentProcess();
        process.Kill();
    }

    private sealed class StoredService(IState<StoredCount> state) : IStoredService
    {
        public ValueTask<int> AddAsync()
        {
            state.Value = new() { Value = state.Value.Value + 1 };
            return new(state.Value.Value);
        }
    }

    private sealed class StatelessService : IStatelessService
    {
        public ValueTask RunAsync() => default;
    }
}
