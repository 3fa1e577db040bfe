using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>Hosted services of a program that use its node. The host constructs all of them before it starts anything.</summary>
public sealed class HostedServiceTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task HostedService_AddedBeforeOrAfterMesh_CanInjectTheNode(bool isFirst)
    {
        using var host = Build<Worker>(isFirst);
        await Task.Run(() => host.StartAsync()).WaitAsync(Patience);

        var worker = host.Services.GetServices<IHostedService>().OfType<Worker>().Single();
        Assert.Equal("hello anna", await worker.Greeting.WaitAsync(Patience));
        await Task.Run(() => host.StopAsync()).WaitAsync(Patience);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ACallAtTheirStartWaitsForTheNode(bool isFirst)
    {
        using var host = Build<Warmup>(isFirst);
        await Task.Run(() => host.StartAsync()).WaitAsync(Patience);

        Assert.Equal("hello anna", await host.Services.GetServices<IHostedService>().OfType<Warmup>().Single().Greeting.WaitAsync(Patience));
        await Task.Run(() => host.StopAsync()).WaitAsync(Patience);
    }

    [Fact]
    public async Task ACallThatTheStartOfTheNodeWaitsForEndsAtItsDeadlineWithTheRemedy()
    {
        using var host = Build<Hasty>(isFirst: true);

        var error = await Assert.ThrowsAsync<MeshException>(() => Task.Run(() => host.StartAsync()).WaitAsync(Patience));
        Assert.Equal(Outcome.Unreachable, error.Outcome);
        Assert.Contains("Await IMeshState.WaitUntilReadyAsync()", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ATakenPortIsAFaultOfTheConfigurationForThemToo()
    {
        var port = Ports.Free();
        using var taken = new TcpListener(IPAddress.Loopback, port);
        taken.Start();
        using var host = Build<Worker>(isFirst: true, port);

        var fault = await Assert.ThrowsAsync<MeshConfigurationException>(() => host.StartAsync());
        Mentions.All(Assert.Single(fault.Faults), $"mesh.node.port is {port}", "already in use", "127.0.0.1");
    }

    private static IHost Build<TService>(bool isFirst, int? port = null)
        where TService : class, IHostedService
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        if (isFirst)
        {
            builder.Services.AddHostedService<TService>();
        }

        builder.AddMesh(mesh => mesh
            .AddService<IGreeter, Greeter>()
            .ForTest(port));
        if (!isFirst)
        {
            builder.Services.AddHostedService<TService>();
        }

        return builder.Build();
    }

    [MeshService("greeter")]
    internal interface IGreeter
    {
        [ReadOnly]
        ValueTask<string> Greet();
    }

    internal sealed class Greeter(MeshKey key) : IGreeter
    {
        public ValueTask<string> Greet() => new($"hello {key}");
    }

    /// <summary>Takes all that a node offers, and waits until it is ready.</summary>
    private sealed class Worker(ActorSystem system, IRequiredActor<MeshRouter> router, MeshClient client, IMesh mesh, IMeshState state) : BackgroundService
    {
        private readonly TaskCompletionSource<string> _greeting = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Greeting => _greeting.Task;

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await state.WaitUntilReadyAsync(stoppingToken);
            Assert.Equal("router", (await router.GetAsync(stoppingToken)).Path.Name);
            Assert.Equal("mesh", system.Name);
            Assert.Equal(Outcome.Rejected, (await client.SendAsync("unknown", "anna", default, cancellationToken: stoppingToken)).Outcome);
            _greeting.SetResult(await mesh.Get<IGreeter>("anna").Greet());
        }
    }

    /// <summary>Calls a service while the host starts.</summary>
    private sealed class Warmup(IMesh mesh) : BackgroundService
    {
        private readonly TaskCompletionSource<string> _greeting = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Greeting => _greeting.Task;

        protected override async Task ExecuteAsync(CancellationToken stoppingToken) =>
            _greeting.SetResult(await mesh.Get<IGreeter>("anna", new() { Deadline = TimeSpan.FromSeconds(30) }).Greet());
    }

    /// <summary>Keeps the host from starting the node until its call has ended.</summary>
    private sealed class Hasty(IMesh mesh) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken) =>
            await mesh.Get<IGreeter>("anna", new() { Deadline = TimeSpan.FromMilliseconds(50) }).Greet();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
