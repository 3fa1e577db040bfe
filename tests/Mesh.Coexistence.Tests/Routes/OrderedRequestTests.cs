using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.Hosting;
using Mesh.Coexistence.Tests.Hosting;
using Mesh.Configuration;
using Mesh.Faults.Networks;
using Mesh.Routing;
using Mesh.Serialization;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Routes;

public sealed class OrderedRequestTests
{
    private const int Hold = -1;

    private readonly Gate _gate = new();

    [Fact]
    public async Task Request_WithoutKeepOrderOnAHealthyNode_RunsInTheOrderOfSending()
    {
        await using var nodes = new RealNodes();
        var router = (await nodes.StartAsync(AddNumbers, AddGate)).GetActor<MeshRouter>();

        for (var key = 0; key < 100; key++) // the first requests of each key activate it
        {
            AssertInOrder(await Task.WhenAll(Enumerable.Range(0, 200).Select(number => AskAsync(router, Create($"k{key}", number, keepOrder: false)))));
        }
    }

    [Fact]
    public async Task KeepOrder_OwnerIsKilled_RequestsTakeEffectOnceAndInOrder()
    {
        await using var cluster = await StartAsync(3, new());
        var owner = cluster.OwnerOf("numbers", "a");
        var router = GetRouter(cluster.Nodes.First(node => node != owner));
        await cluster.Cut(owner.Name, cluster.Nodes.First(node => node != owner).Name); // so that the requests are in flight during the failover

        var results = Task.WhenAll(Enumerable.Range(0, 200).Select(number => AskAsync(router, Create("a", number))));
        await cluster.KillNode(owner.Name);

        AssertInOrder(await results);
    }

    [Fact]
    public async Task KeepOrder_DeadlinePassesInTheQueue_IsRejectedAtThatTimeAndNeverRuns()
    {
        var clock = new FakeTimeProvider();
        await using var cluster = await StartAsync(1, clock);
        var router = GetRouter(cluster.Nodes[0]);
        var held = AskAsync(router, Create("a", Hold) with { Options = new() { Deadline = TimeSpan.FromMinutes(10) } });
        var impatient = AskAsync(router, Create("a", 7) with { Options = new() { Deadline = TimeSpan.FromSeconds(2) } });
        var patient = AskAsync(router, Create("a", 0)); // its default deadline begins after the wait
        await cluster.Settle();

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(21));

        Assert.Equal((Outcome.Rejected, Reason.Expired), ((await impatient).Outcome, (await impatient).Reason));
        _gate.Opened.SetResult();
        Assert.True((await held).IsReplied);
        AssertInOrder([await patient]);
    }

    [Fact]
    public async Task KeepOrder_WithoutAKeyOrForAnUnknownService_IsRejectedAndLeavesNoQueue()
    {
        await using var cluster = await StartAsync(1, new());
        var router = GetRouter(cluster.Nodes[0]);

        Assert.Equal(Reason.KeyRequired, (await AskAsync(router, Create("a", 0) with { Key = null })).Reason);
        Assert.Equal(Reason.UnknownService, (await AskAsync(router, Create("a", 0) with { Service = "other" })).Reason);
        Assert.Empty(cluster.Nodes[0].Services.GetRequiredService<OrderedCalls>().All);
    }

    [Fact]
    public async Task KeepOrder_LimitIsReached_LogsOnlyTheRequestWithoutASender()
    {
        await using var nodes = new RealNodes();
        var router = (await nodes.StartAsync(mesh => AddNumbers(mesh.Set("mesh.services.numbers.queue-limit", "1")), AddGate)).GetActor<MeshRouter>();
        var held = AskAsync(router, Create("a", Hold));
        Assert.Equal(Reason.Overloaded, (await AskAsync(router, Create("asked", 0))).Reason);

        router.Tell(Create("told", 0), ActorRefs.NoSender);

        Mentions.All(await nodes.WaitForLogAsync(2945), "'told'", "'numbers'", "mesh.services.numbers.queue-limit");
        _gate.Opened.SetResult();
        Assert.True((await held).IsReplied);
    }

    [Fact]
    public async Task KeepOrder_OverAClusterClientWithoutLocalAffinity_UsesOneRoutingActor()
    {
        await using var nodes = new RealNodes();
        IHost[] hosts = [await nodes.StartAsync(AddNumbers, AddGate), await nodes.StartAsync(AddNumbers, AddGate)];
        var (mediator, identify) = (DistributedPubSub.Get(hosts[0].GetSystem()).Mediator, new Send("/user/mesh/router", new Identify(1)));
        await Eventually.Async(
            async () => !(await mediator.Ask<ActorIdentity>(identify, RealNodes.Patience)).Subject.Equals(hosts[0].GetActor<MeshRouter>()),
            () => "the receptionist knows only one routing actor",
            RealNodes.Patience);
        using var outside = ActorSystem.Create("outside", ConfigurationFactory
            .ParseString($"akka {{ actor.provider = remote, remote.dot-netty.tcp {{ hostname = 127.0.0.1, port = {FreePorts.Next()} }} }}")
            .WithFallback(MeshSerializer.ClusterClientConfig));
        var contact = ActorPath.Parse($"{AkkaConfig.AddressOf(new("127.0.0.1", nodes.SeedPort))}/system/receptionist");
        var client = outside.ActorOf(ClusterClient.Props(ClusterClientSettings.Create(outside).WithInitialContacts(ImmutableHashSet.Create(contact))));

        var results = await Task.WhenAll(Enumerable.Range(0, 200).Select(number =>
            client.Ask<RequestResult>(new ClusterClient.Send("/user/mesh/router", Create("a", number)), RealNodes.Patience)));

        AssertInOrder(results);
        Assert.Single(hosts, host => host.Services.GetRequiredService<OrderedCalls>().All.Any());
    }

    /// <summary>Each reply is the number of requests that the key had run before.</summary>
    private static void AssertInOrder(RequestResult[] results) => Assert.Equal(
        Enumerable.Range(0, results.Length).Select(number => $"{number}"),
        results.Select(result => result.IsReplied ? $"{BitConverter.ToInt32(result.Payload.Span)}" : result.Detail));

    private static MeshRequest Create(string key, int number, bool keepOrder = true) =>
        new("numbers", key, BitConverter.GetBytes(number)) { KeepOrder = keepOrder };

    private static Task<RequestResult> AskAsync(IActorRef router, MeshRequest request) => router.Ask<RequestResult>(request, RealNodes.Patience);

    private static IActorRef GetRouter(MeshTestNode node) => node.Services.GetRequiredService<ActorRegistry>().Get<MeshRouter>();

    private static void AddNumbers(MeshBuilder mesh) => mesh.AddService<Numbers>("numbers");

    private void AddGate(IServiceCollection services) => services.AddSingleton(_gate);

    private Task<MeshTestCluster> StartAsync(int nodes, FakeTimeProvider clock) =>
        MeshTestCluster.StartAsync(
            nodes, clock, AddNumbers, new() { Services = AddGate, Timeout = RealNodes.Patience, Hocon = "mesh.requests.max-deadline = 10m" });

    public sealed class Numbers(IState<Entries> state, Gate gate) : KeyedActor
    {
        protected override async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            var (number, earlier) = (BitConverter.ToInt32(request.Payload.Span), state.Value.All);
            if (number == Hold)
            {
                await gate.Opened.Task;
                return Reply.Empty;
            }

            state.Value = new() { All = earlier.Add(number) };
            return Reply.With(BitConverter.GetBytes(earlier.Count));
        }
    }
}
