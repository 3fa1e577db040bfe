using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Benchmarks.Overload;

[MeshService("work")]
internal interface IWork
{
    ValueTask<int> RunAsync(int awaitMilliseconds, int computeMilliseconds, CancellationToken cancellationToken);
}

internal sealed record WorkCount
{
    public int Value { get; init; }
}

/// <summary>One replica with an HTTP endpoint in front of its services. Its environment configures it. Linux only.</summary>
internal static partial class CallersServer
{
    internal const string Verb = "overload-server";
    internal const string Stored = "stored";
    internal const string Unshared = "unshared";
    internal const string Stateless = "stateless";
    internal const string SlowCommits = "slow-commits";

    /// <summary>Makes each commit of the service <see cref="SlowCommits"/> take 50 ms, as with a distant database.</summary>
    internal const string DelayCommitsSql = $"""
        create function delay_commit() returns trigger language plpgsql as 'begin perform pg_sleep(0.05); return null; end';
        create trigger delay_commit after update on mesh_state for each row when (new.service = '{SlowCommits}') execute function delay_commit();
        """;

    private const int ThreadCpuClock = 3;

    /// <summary>Prints the server's address, and runs until the input ends.</summary>
    internal static async Task<int> RunAsync()
    {
        var answers = Console.Out;
        Console.SetOut(Console.Error);
        var builder = WebApplication.CreateSlimBuilder();
        ThreadPool.GetMinThreads(out var workerThreads, out var ioThreads);
        ThreadPool.SetMinThreads(Math.Max(workerThreads, builder.Configuration.GetValue<int>("MIN_THREADS")), ioThreads);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Mesh.Gateway", LogLevel.None).AddSimpleConsole(console => console.SingleLine = true);
        builder.AddMesh(mesh => mesh
            .AddService<IWork, StoredWork>(Stored)
            .AddService<IWork, StoredWork>(Unshared)
            .ConfigureService(Unshared, service => service.SharedCommits = Configuration.SharedCommits.Off)
            .AddService<IWork, StoredWork>(SlowCommits)
            .ConfigureService(SlowCommits, service => service.SharedCommits = Configuration.SharedCommits.Off)
            .AddService<IWork, StatelessWork>(Stateless));

        await using var app = builder.Build();
        app.UseMeshProblemDetails();
        app.MapGet(
            "/call/{service}/{key}/{awaits}/{computes}/{hasToken}",
            (string service, string key, int awaits, int computes, bool hasToken, IMesh mesh, CancellationToken aborted) =>
                mesh.Get(new MeshRef<IWork>(service, key)).RunAsync(awaits, computes, hasToken ? aborted : default));
        app.MapGet("/burst/{service}/{keys}/{calls}", BurstAsync);
        await app.StartAsync();
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync();
        answers.WriteLine(app.Urls.First());
        await Task.Factory.StartNew(Console.In.ReadToEnd, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        using var process = Process.GetCurrentProcess();
        process.Kill(); // the controlling process has exited
        return 0;
    }

    /// <summary>Starts quick calls all at once, and returns how many have failed.</summary>
    private static async Task<int> BurstAsync(string service, int keys, int calls, IMesh mesh)
    {
        Task[] started =
        [
            .. Enumerable.Range(0, calls).Select(call => mesh.Get(new MeshRef<IWork>(service, $"{call % keys}")).RunAsync(0, 0, default).AsTask()),
        ];
        await Task.WhenAll(started).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return started.Count(call => !call.IsCompletedSuccessfully);
    }

    private static async ValueTask WorkAsync(int awaitMilliseconds, int computeMilliseconds, CancellationToken cancellationToken)
    {
        await Task.Delay(awaitMilliseconds, cancellationToken);

        // Processor time, because elapsed time would let 32 threads do the work of 32 processors.
        var end = ReadThreadMilliseconds() + computeMilliseconds;
        while (ReadThreadMilliseconds() < end)
        {
            Thread.SpinWait(200);
        }
    }

    private static double ReadThreadMilliseconds() =>
        GetClockTime(ThreadCpuClock, out var time) == 0 ? (time.Seconds * 1e3) + (time.Nanoseconds / 1e6) : throw new PlatformNotSupportedException();

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetClockTime(int clock, out ClockTime time);

    private readonly record struct ClockTime(long Seconds, long Nanoseconds);

    private sealed class StoredWork(IState<WorkCount> state) : IWork
    {
        public async ValueTask<int> RunAsync(int awaitMilliseconds, int computeMilliseconds, CancellationToken cancellationToken)
        {
            await WorkAsync(awaitMilliseconds, computeMilliseconds, cancellationToken);
            state.Value = new() { Value = state.Value.Value + 1 };
            return state.Value.Value;
        }
    }

    private sealed class StatelessWork : IWork
    {
        public async ValueTask<int> RunAsync(int awaitMilliseconds, int computeMilliseconds, CancellationToken cancellationToken)
        {
            await WorkAsync(awaitMilliseconds, computeMilliseconds, cancellationToken);
            return 0;
        }
    }
}
