using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Hosting;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>When a node creates its services, and what happens if it can't.</summary>
public sealed class ServiceStartupTests
{
    [Fact]
    public async Task ConstructorsTakeWhatTheHostHasBeforeTheNodeIsAMember()
    {
        var seen = new Seen();
        await using var cluster = await Task.Run(() => TestCluster.StartAsync(
            1,
            mesh => mesh.AddService<Curious>("handler").AddService<CuriousActor>("actor"),
            build: (config, services) => Build(config, services, seen))).WaitAsync(Patience);

        foreach (var service in new[] { "handler", "actor" })
        {
            var reply = await cluster[0].Client.SendAsync(service, "key", ReadOnlyMemory<byte>.Empty);
            Assert.Equal(Outcome.Replied, reply.Outcome);
        }

        Assert.Equal(["actor", "actor", "handler"], seen.Made.Select(made => made.What).Order()); // one actor as a check, one for the key
        Assert.Equal([false, false, true], seen.Made.Select(made => made.IsMember));
    }

    [Fact]
    public async Task EachServiceThatCannotBeMadeIsToldWhenTheHostStarts()
    {
        using var host = Build(
            Lone(),
            mesh => mesh
                .AddService<Lacking>("a").AddService<LackingActor>("b").AddService<Throwing>("c").AddService<ThrowingActor>("d").AddService<Curious>("e"),
            new Seen());

        var fault = await Assert.ThrowsAsync<MeshConfigurationException>(() => Task.Run(() => host.StartAsync()).WaitAsync(Patience));
        Mentions.Each(
            fault.Faults,
            ["Cannot create service a", $"{typeof(Lacking)}", $"{typeof(IStore)}", "not provide"],
            ["Cannot create service b", $"{typeof(LackingActor)}", $"{typeof(IStore)}", "not provide"],
            ["Cannot create service c", $"{typeof(Throwing)}", "TimeoutException: the store does not answer"],
            ["Cannot create service d", $"{typeof(ThrowingActor)}", "TimeoutException: the store does not answer"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task AConstructorThatDoesNotReturnHoldsUpNoStop(bool isKeyed)
    {
        using var seen = new Seen();
        using var host = Build(
            Lone(), mesh => _ = isKeyed ? mesh.AddService<HangingActor>("s") : mesh.AddService<Hanging>("s"), seen);
        var starting = Task.Run(() => host.StartAsync());
        Assert.True(await Task.Run(() => seen.Hangs.Wait(Patience)));
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await starting.WaitAsync(Patience);
        await Task.Run(() => host.StopAsync()).WaitAsync(Patience);
        seen.GoOn.Set();
    }

    [Fact]
    public async Task HandlersAreDisposedOfBeforeWhatTheyTook()
    {
        var seen = new Seen();
        var cluster = await Task.Run(() => TestCluster.StartAsync(
            1,
            mesh => mesh.AddService<Disposable>("a").AddService<AsyncDisposable>("b"),
            build: (config, services) => Build(config, services, seen))).WaitAsync(Patience);
        Assert.Empty(seen.Disposed);
        await cluster.DisposeAsync();

        Assert.Equal(["b", "a", "resource"], seen.Disposed);
    }

    private static Config Lone() => ConfigurationFactory.ParseString(
        $$"""
        mesh.node { name = lone, port = {{Ports.Free()}}, data-port = 0 }
        mesh.formation.alone = on
        petabridge.cmd.port = 0
        """);

    private static IHost Build(Config config, Action<MeshBuilder> services, Seen seen)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(_ => seen);
        builder.Services.AddSingleton<Resource>();
        builder.Services.AddMesh(config, services);
        return builder.Build();
    }

    /// <summary>Records what services did.</summary>
    private sealed class Seen : IDisposable
    {
        public ConcurrentQueue<(string What, bool IsMember)> Made { get; } = new();

        public ConcurrentQueue<string> Disposed { get; } = new();

        public ManualResetEventSlim Hangs { get; } = new();

        public ManualResetEventSlim GoOn { get; } = new();

        public void Hang()
        {
            Hangs.Set();
            GoOn.Wait(Patience);
        }

        public void Make(string what, MeshClient client, IMeshState state, ActorSystem system, IActorRef router)
        {
            Assert.NotNull(client);
            Assert.Equal("router", router.Path.Name);
            Assert.Equal(state.View.Self is not null, Cluster.Get(system).State.Members.Count > 0);
            Made.Enqueue((what, state.View.Self is not null));
        }

        public void Dispose()
        {
            Hangs.Dispose();
            GoOn.Dispose();
        }
    }

    private abstract class Answering : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }

    private abstract class AnsweringActor : KeyedActor
    {
        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }

    private sealed class Curious : Answering
    {
        public Curious(Seen seen, MeshClient client, IMeshState state, ActorSystem system, IRequiredActor<MeshRouter> router) =>
            seen.Make("handler", client, state, system, router.ActorRef);
    }

    private sealed class CuriousActor : AnsweringActor
    {
        public CuriousActor(Seen seen, MeshClient client, IMeshState state, ActorSystem system, IRequiredActor<MeshRouter> router) =>
            seen.Make("actor", client, state, system, router.ActorRef);
    }

    private interface IStore;

    private sealed class Lacking : Answering
    {
        public Lacking(Seen seen, IStore store) => throw new InvalidOperationException($"{seen} {store}");
    }

    private sealed class LackingActor : AnsweringActor
    {
        public LackingActor(Seen seen, IStore store) => throw new InvalidOperationException($"{seen} {store}");
    }

    private sealed class Throwing : Answering
    {
        public Throwing() => throw new TimeoutException("the store does not answer");
    }

    private sealed class ThrowingActor : AnsweringActor
    {
        public ThrowingActor() => throw new TimeoutException("the store does not answer");
    }

    private sealed class Hanging : Answering
    {
        public Hanging(Seen seen) => seen.Hang();
    }

    private sealed class HangingActor : AnsweringActor
    {
        public HangingActor(Seen seen) => seen.Hang();
    }

    private sealed class Resource(Seen seen) : IDisposable
    {
        public Seen Seen => seen;

        public void Dispose() => seen.Disposed.Enqueue("resource");
    }

    private sealed class Disposable(Resource resource) : Answering, IDisposable
    {
        public void Dispose() => resource.Seen.Disposed.Enqueue("a");
    }

    private sealed class AsyncDisposable(Resource resource) : Answering, IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            resource.Seen.Disposed.Enqueue("b");
            return default;
        }
    }
}
