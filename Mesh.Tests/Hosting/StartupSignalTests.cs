using System.Diagnostics;
using System.Globalization;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Tests.Hosting;

/// <summary>An application is stopped before its node has started. Each test runs this assembly as that application.</summary>
public sealed class StartupSignalTests
{
    private const string Starting = "The host is starting.";
    private const string Returned = "Run has returned.";

    /// <summary>The application. The first argument is its kind, and the second is the node's port.</summary>
    internal static void Main(string[] args)
    {
        IHostApplicationBuilder builder = args[0] == "worker" ? Host.CreateApplicationBuilder() : WebApplication.CreateBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Services.AddHostedService(provider => new WaitForStop(provider.GetRequiredService<IHostApplicationLifetime>(), args[0] == "failing"));
        builder.AddMesh(mesh => mesh
            .Set("mesh.node.hostname", "127.0.0.1")
            .Set("mesh.node.port", args[1])
            .Set("mesh.node.data-port", "0")
            .Set("mesh.state.store", "memory")
            .Set("petabridge.cmd.port", "0"));
        var host = builder is WebApplicationBuilder web ? web.Build() : ((HostApplicationBuilder)builder).Build();
        host.Run();
        Console.WriteLine(Returned);
    }

    [LinuxFact(Requires.Signals)]
    public async Task WebApplication_SigtermDuringTheStart_ExitsWithZero()
    {
        var (exitCode, output) = await RunAsync("web", sendsSignal: true);

        Assert.True(exitCode == 0, output);
        Assert.DoesNotContain("Unhandled exception", output, StringComparison.Ordinal);
    }

    [LinuxFact(Requires.Signals)]
    public async Task Worker_SigtermDuringTheStart_StopsWithoutAnException()
    {
        var (exitCode, output) = await RunAsync("worker", sendsSignal: true);

        Assert.True(exitCode == 0, output);
        Assert.Contains(Returned, output, StringComparison.Ordinal);
    }

    [LinuxFact(Requires.Signals)]
    public async Task WebApplication_FailedServiceStopsTheStart_DoesNotReportSuccess()
    {
        var (exitCode, output) = await RunAsync("failing", sendsSignal: false);

        Assert.True(exitCode != 0, output);
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(string kind, bool sendsSignal)
    {
        var dotnet = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
        string[] command = [dotnet, typeof(StartupSignalTests).Assembly.Location, kind, Ports.Free().ToString(CultureInfo.InvariantCulture)];
        using var process = Process.Start(
            new ProcessStartInfo("sh", ["-c", "ulimit -c 0; exec \"$@\" 2>&1", "sh", .. command]) { RedirectStandardOutput = true })!;
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var onDeadline = deadline.Token.Register(process.Kill);
        var output = "";
        while (await process.StandardOutput.ReadLineAsync() is var line && line != Starting)
        {
            Assert.True(line is not null, output);
            output += line + Environment.NewLine;
        }

        if (sendsSignal)
        {
            using var kill = Process.Start("sh", ["-c", $"kill -TERM {process.Id}"]);
            await kill.WaitForExitAsync();
        }

        output += await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.False(deadline.IsCancellationRequested, output);
        return (process.ExitCode, output);
    }

    /// <summary>Delays the start of the node until the host is stopping.</summary>
    private sealed class WaitForStop(IHostApplicationLifetime lifetime, bool stopsHost) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            Console.WriteLine(Starting);
            if (stopsHost)
            {
                lifetime.StopApplication();
            }

            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
