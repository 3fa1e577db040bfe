using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.TestKit;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Routing;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Routes;

/// <summary>The sender of most messages is the test's actor, which belongs to another actor system than the route.</summary>
public sealed class RouteTests() : Akka.TestKit.Xunit2.TestKit("akka.test.single-expect-default = 60s")
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Gate _gate = new();
    private readonly ConcurrentQueue<string> _log = new();

    [Fact]
    public async Task Route_EachKindOfTask_RepliesWithTheResultOrSuccess()
    {
        await using var cluster = await StartAsync();
        var (route, probe) = (cluster.GetRoute<Ledgers>(), CreateTestProbe());
        _gate.Opened.SetResult();

        foreach (var message in new object[] { new Append("a", 7), new Wait("a"), new[] { "", "a" }, new FindTenant("a"), new Read("a") })
        {
            route.Tell(message, probe);
        }

        Assert.Equal(1, await probe.ExpectMsgAsync<int>());
        Assert.Equal(route, probe.LastSender);
        await probe.ExpectMsgAsync<Status.Success>();
        await probe.ExpectMsgAsync<Status.Success>();
        await probe.ExpectMsgAsync<Status.Success>(); // a null result
        Assert.Equal([7, 2], await probe.ExpectMsgAsync<ImmutableList<int>>());
        Assert.Equal("/user/mesh/routes/ledger", route.Path.ToStringWithoutAddress());
    }

    [Fact]
    public async Task Route_TheTellOfASenderOrASubscriberThrows_ContinuesWithTheKey()
    {
        await using var cluster = await StartAsync();
        var (route, broken) = (cluster.GetRoute<Ledgers>(), new BrokenRef());
        ((RouteRef)route).Provider.Guardian.Underlying.System.EventStream.Subscribe(broken, typeof(Dropped));

        route.Tell(new Append("a", 1), broken);
        route.Tell(new Crash("a"), broken);
        route.Tell(new Note("a", -1), broken);
        route.Tell(new Append("", 1), broken);

        Assert.Equal(2, await route.Ask<int>(new Append("a", 2), Patience));
        Mentions.Any(_log, "Tell failed in a route", "'ledger'");
    }

    [Fact]
    public async Task WithoutReply_CallSucceedsOrFails_TellsTheSenderNothingAndReportsTheFailure()
    {
        await using var cluster = await StartAsync();
        var ((route, dropped), probe) = (Observe(cluster), CreateTestProbe());

        foreach (var message in new object[] { new Note("a", 7), new Note("a", -1), new Read("a") })
        {
            route.Tell(message, probe);
        }

        Assert.Equal([7], await probe.ExpectMsgAsync<ImmutableList<int>>());
        Assert.Equal(new Note("a", -1), (await dropped.ExpectMsgAsync<Dropped>()).Message);
    }

    [Fact]
    public async Task Route_SubscribesToDroppedMessagesAndIsFull_LogsThemWithoutPublishingThemAgain()
    {
        await using var cluster = await StartAsync();
        GetMessageRoute(cluster).Limit = new(Free: 1, Share: 1, Total: 2, "the route is full.");
        var ((route, dropped), events) = (Observe(cluster), cluster.Nodes[0].Services.GetRequiredService<ActorSystem>().EventStream);
        events.Subscribe<Dropped>(route);

        for (var number = 0; number < 5; number++)
        {
            events.Publish(new Dropped(number, "A test.", TestActor, TestActor));
        }

        Assert.Equal([0, 1, 2, 3, 4], dropped.ReceiveN(5).Cast<Dropped>().Select(one => one.Message));
        Mentions.Any(_log, "ledger", nameof(Dropped));
        _gate.Opened.SetResult();
    }

    [Fact]
    public async Task Tell_AfterTheNodeHasStopped_IsLoggedAndAnswered()
    {
        await using var cluster = await StartAsync(nodes: 2);
        var ((route, _), probe) = (Observe(cluster), CreateTestProbe());
        await cluster.StopNode("node1");

        route.Tell(new Append("a", 1), probe);

        Mentions.All((await probe.ExpectMsgAsync<Status.Failure>()).Cause.Message, "has exited");
    }

    [Fact]
    public async Task Route_OwnersAreKilledAndANodeJoins_EachMessageTakesEffectOnceAndInOrder()
    {
        await using var cluster = await StartAsync(nodes: 3);
        var (route, keys, sent) = (cluster.GetRoute<Ledgers>(), new[] { "a", "b", "c", "d" }, 0);

        route.Tell(new Wait("a"), ActorRefs.NoSender);
        Send();
        await _gate.Entered.Task.WaitAsync(Patience); // a call is in flight, and the key's other messages wait behind it
        await cluster.KillOwnerOf<ILedger>("a");
        _gate.Opened.SetResult();
        Send();
        await cluster.StartNode();
        Send();
        await cluster.StopNode(cluster.OwnerOf<ILedger>("b").Name);

        foreach (var key in keys)
        {
            Assert.Equal(Enumerable.Range(0, sent), await route.Ask<ImmutableList<int>>(new Read(key), Patience));
        }

        void Send()
        {
            for (var end = sent + 150; sent < end; sent++)
            {
                Array.ForEach(keys, key => route.Tell(new Append(key, sent), ActorRefs.NoSender));
            }
        }
    }

    [Fact]
    public async Task Route_OneKeyIsBusy_OtherKeysContinue()
    {
        await using var cluster = await StartAsync();
        var route = cluster.GetRoute<Ledgers>();
        route.Tell(new Wait("busy"), ActorRefs.NoSender);
        var behind = route.Ask<ImmutableList<int>>(new Read("busy"), Patience);

        Assert.Equal(1, await route.Ask<int>(new Append("other", 1), Patience));
        await cluster.Settle();
        Assert.False(behind.IsCompleted); // without the route's order, a read would not wait

        _gate.Opened.SetResult();
        Assert.Empty(await behind);
    }

    [Fact]
    public async Task Route_ServiceRefuses_TheSenderGetsTheRefusalAndLaterMessagesRun()
    {
        await using var cluster = await StartAsync();
        var route = cluster.GetRoute<Ledgers>();

        var refusal = await Assert.ThrowsAsync<MeshException>(() => route.Ask<int>(new Append("a", -1), Patience));

        Assert.Equal("negative", refusal.Code);
        Assert.Equal(1, await route.Ask<int>(new Append("a", 1), Patience));
        Assert.DoesNotContain(_log, line => line.Contains("Routed message", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Route_CallFailsWithASender_IsAlsoLogged()
    {
        await using var cluster = await StartAsync();

        cluster.GetRoute<Ledgers>().Tell(new Crash("a"), TestActor);

        Assert.Equal(Outcome.HandlerFailed, Assert.IsType<MeshException>((await ExpectMsgAsync<Status.Failure>()).Cause).Outcome);
        Mentions.Any(_log, "Routed message failed: Crash for key 'a' of service 'ledger'.");
    }

    [Fact]
    public async Task Route_RefusalWithoutASender_IsPublishedLoggedAndCounted()
    {
        await using var cluster = await StartAsync();
        var (route, dropped) = Observe(cluster);

        route.Tell(new Append("a", -1), ActorRefs.NoSender);

        var report = await dropped.ExpectMsgAsync<Dropped>();
        Assert.Equal((new Append("a", -1), route), (report.Message, report.Recipient));
        Mentions.Any(_log, "Routed message failed", "The number is negative");
        Assert.Equal(1, Measure(cluster, "mesh.routed.messages.failed"));
    }

    [Theory]
    [InlineData("unlisted", "On<Int32>")]
    [InlineData("generic", "On<List<Int32>>")]
    [InlineData("null key", "the key is null")]
    [InlineData("empty key", "InvalidKey")]
    [InlineData("key throws", "cannot be read")]
    public async Task Route_MessageCannotBecomeACall_FailsAndIsPublished(string kind, string expected)
    {
        await using var cluster = await StartAsync();
        var (route, dropped) = Observe(cluster);
        object message = kind switch
        {
            "unlisted" => 5,
            "generic" => new List<int>(),
            "null key" => new Read(null!),
            "empty key" => new Read(""),
            _ => Array.Empty<string>(),
        };

        route.Tell(message, TestActor);

        Mentions.All((await ExpectMsgAsync<Status.Failure>()).Cause.Message, expected);
        Assert.Same(message, (await dropped.ExpectMsgAsync<Dropped>()).Message);
        Mentions.Any(_log, "Routed message dropped", expected);
    }

    [Fact]
    public async Task Route_OneKeyHasAMillionMessages_RefusesOnlyThatKeyAndAtOnce()
    {
        await using var cluster = await StartAsync();
        var (route, dropped) = Observe(cluster);
        route.Tell(new Wait("a"), ActorRefs.NoSender);
        await _gate.Entered.Task.WaitAsync(Patience);
        var accepted = new Append("a", 1);
        for (var count = 1; count < 1_000_000; count++)
        {
            route.Tell(accepted, ActorRefs.NoSender);
        }

        var excess = await Assert.ThrowsAsync<MeshException>(() => route.Ask(new Append("a", 2), Patience));

        Assert.Equal(Reason.Overloaded, excess.Reason);
        Assert.Equal(new Append("a", 2), (await dropped.ExpectMsgAsync<Dropped>()).Message);
        Assert.Equal(1_000_000, Measure(cluster, "mesh.ordered.calls"));
        Assert.Equal(1, await route.Ask<int>(new Append("b", 1), Patience));
        cluster.Nodes[0].Services.GetRequiredService<OrderedCalls>().GetQueues("ledger").TakeWaiting();
        _gate.Opened.SetResult();
    }

    [Fact]
    public async Task Route_MoreKeysThanTheOwnerCanQueue_RunsAll()
    {
        await using var cluster = await StartAsync();
        var route = cluster.GetRoute<Ledgers>();

        var answers = await Task.WhenAll(Enumerable.Range(0, 5_000).Select(number => route.Ask<int>(new Append($"k{number}", 1), Patience)));

        Assert.All(answers, count => Assert.Equal(1, count));
    }

    [Fact]
    public async Task Route_MessagesAreInShardingEnvelopes_TakesTheKeyFromTheEnvelope()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => mesh.AddContext<Tenant>().AddService<ILedger, Ledger>().AddRoute<Ledgers, ILedger>(route => route
                .On<ShardingEnvelope>(e => e.EntityId).Call((ledger, e) => e.Message switch
                {
                    int number => ledger.Append(number),
                    _ => throw new NotSupportedException($"Unknown message: {e.Message}"),
                })),
            new() { Services = all => all.AddSingleton(_gate) });

        Assert.Equal(1, await cluster.GetRoute<Ledgers>().Ask<int>(new ShardingEnvelope("a", 7), Patience));
        Assert.Equal([7], await cluster.Get<ILedger>("a").Read());
    }

    [Fact]
    public async Task Route_OtherCallersFillTheKey_RetriesInOrder()
    {
        await using var cluster = await StartAsync(more: mesh => mesh.ConfigureService("ledger", ledger => ledger.MailboxLimit = 2));
        var (route, ledger) = (Observe(cluster).Route, cluster.Get<ILedger>("a"));
        var held = ledger.Wait().AsTask();
        await _gate.Entered.Task.WaitAsync(Patience);
        Task<int>[] others = [ledger.Append(0).AsTask(), ledger.Append(0).AsTask()];
        await Assert.ThrowsAsync<MeshException>(() => Task.WhenAny(others).Unwrap()); // the key's queue is full

        Task<int>[] routed = [route.Ask<int>(new Append("a", 1), Patience), route.Ask<int>(new Append("a", 2), Patience)];
        await Eventually.Async(() => Measure(cluster, "mesh.routed.calls.retried") > 0, () => "the route's call was not rejected", Patience);
        _gate.Opened.SetResult();

        await Task.WhenAll([held, .. routed]);
        Assert.Equal([0, 1, 2], await ledger.Read());
    }

    [Fact]
    public async Task Route_SenderHasAContextAndATrace_FiltersAndSpansGetBoth()
    {
        var (spans, filter) = (new ConcurrentQueue<Activity>(), new RecordingFilter());
        using var trace = new Activity("sender") { ActivityTraceFlags = ActivityTraceFlags.Recorded };
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == MeshTraces.SourceName,
            Sample = (ref options) => options.Parent.TraceId == trace.TraceId ? ActivitySamplingResult.AllDataAndRecorded : default,
            ActivityStarted = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using var cluster = await StartAsync(more: mesh => mesh.AddFilter<RecordingFilter>(), services: all => all.AddSingleton(filter));
        var (route, _) = Observe(cluster);
        var context = cluster.Nodes[0].Services.GetRequiredService<TypedClient>().ContextTypes.Get<Tenant>().AddTo(null, new Tenant("acme"));
        route.Tell(new Wait("a"), ActorRefs.NoSender);

        trace.Start();
        AmbientContext.Run(context, () => route.Tell(new FindTenant("a"), TestActor));
        trace.Stop(); // the sender's context and span have ended before the message runs
        route.Tell(new FindTenant("a"), TestActor);
        _gate.Opened.SetResult();

        await ExpectMsgAsync("acme");
        await ExpectMsgAsync<Status.Success>(); // the next message does not inherit the context
        Assert.Equal(["wait", "findTenant", "findTenant"], filter.Methods);
        Assert.Equal(["route ledger", "request ledger", "attempt ledger", "run ledger"], spans.Select(span => span.OperationName));
        Assert.Equal(trace.SpanId, spans.First().ParentSpanId);
    }

    [Fact]
    public async Task Route_ActorRunsInTheContextOfAnEarlierSender_DoesNotPassThatContextOn()
    {
        await using var cluster = await StartAsync();
        var (route, _) = Observe(cluster);
        var context = cluster.Nodes[0].Services.GetRequiredService<TypedClient>().ContextTypes.Get<Tenant>().AddTo(null, new Tenant("other"));
        var actor = cluster.Nodes[0].Services.GetRequiredService<ActorSystem>()
            .ActorOf(dsl => dsl.ReceiveAny((message, _) => AmbientContext.Run(context, () => route.Forward(message))));

        Assert.IsType<Status.Success>(await actor.Ask(new FindTenant("a"), Patience));
    }

    [Fact]
    public async Task Route_PoisonPillAndThenStop_SurvivesBoth()
    {
        await using var cluster = await StartAsync();
        var (route, dropped) = Observe(cluster);

        route.Tell(PoisonPill.Instance, ActorRefs.NoSender);

        Assert.Same(PoisonPill.Instance, (await dropped.ExpectMsgAsync<Dropped>()).Message);
        Assert.Equal(1, await route.Ask<int>(new Append("a", 1), Patience));
        cluster.Nodes[0].Services.GetRequiredService<ActorSystem>().Stop(route);
        Assert.Equal(2, await route.Ask<int>(new Append("a", 2), Patience));
        Mentions.Any(_log, "Route not stopped", "'ledger'");
    }

    [Fact]
    public async Task Route_ActorIsStoppedThroughItsPath_StartsAgainAndKeepsItsReference()
    {
        await using var cluster = await StartAsync();
        var (route, system) = (Observe(cluster).Route, cluster.Nodes[0].Services.GetRequiredService<ActorSystem>());
        var selection = system.ActorSelection("/user/mesh/routes/ledger");
        var first = await selection.ResolveOne(Patience);

        system.Stop(first);

        Assert.Equal(1, await route.Ask<int>(new Append("a", 1), Patience));
        await Eventually.Async(() => !first.Equals(GetMessageRoute(cluster).Reference!.Actor), () => "the actor did not start again", Patience);
        Assert.Equal(2, await selection.Ask<int>(new Append("a", 2), Patience));
        Assert.Equal(3, await route.Ask<int>(new Append("a", 3), Patience));
    }

    [Fact]
    public async Task Route_MessageThroughASelection_BehavesLikeAnyActor()
    {
        await using var cluster = await StartAsync();
        var selection = cluster.Nodes[0].Services.GetRequiredService<ActorSystem>().ActorSelection("/user/mesh/routes/ledger");

        Assert.Equal(Observe(cluster).Route, await selection.ResolveOne(Patience));
        Assert.Equal(1, await selection.Ask<int>(new Append("a", 1), Patience));
    }

    [Fact]
    public async Task WaitUntilIdle_MessagesWaitInARoute_WaitsForThem()
    {
        await using var cluster = await StartAsync();
        for (var number = 0; number < 300; number++)
        {
            cluster.GetRoute<Ledgers>().Tell(new Append("a", number), ActorRefs.NoSender);
        }

        await cluster.WaitUntilIdleAsync();

        Assert.Equal(300, (await cluster.Get<ILedger>("a").Read()).Count);
    }

    [Fact]
    public async Task StopNode_MessagesWaitInItsRoute_RunsThemFirst()
    {
        await using var cluster = await StartAsync(nodes: 2);
        var (route, _) = Observe(cluster);
        var key = FindKeyOf(cluster, "node2");
        route.Tell(new Wait(key), ActorRefs.NoSender);
        for (var number = 0; number < 500; number++)
        {
            route.Tell(new Append(key, number), ActorRefs.NoSender);
        }

        await _gate.Entered.Task.WaitAsync(Patience);
        var drain = cluster.Nodes[0].DrainAsync();
        await cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.False(drain.IsCompleted);
        _gate.Opened.SetResult();
        await cluster.StopNode("node1");

        Assert.Equal(500, (await cluster.Get<ILedger>(key).Read()).Count);
    }

    [Fact]
    public async Task Tell_AfterTheExitHasDroppedAnEarlierMessage_DoesNotTakeEffect()
    {
        await using var cluster = await StartAsync();
        var (route, services) = (Observe(cluster).Route, cluster.Nodes[0].Services);
        var running = route.Ask(new Wait("a"), Patience);
        await _gate.Entered.Task.WaitAsync(Patience);
        var earlier = route.Ask(new Append("a", 1), Patience);

        services.GetRequiredService<OrderedCalls>().OnExited("this node has exited."); // the node can still send for a moment
        var later = route.Ask(new Append("a", 2), Patience);
        _gate.Opened.SetResult();

        await running;
        await Assert.ThrowsAsync<MeshException>(() => earlier);
        await Assert.ThrowsAsync<MeshException>(() => later);
        Assert.Empty(await services.GetRequiredService<IMesh>().Get<ILedger>("a").Read());
    }

    private static MessageRoute GetMessageRoute(MeshTestCluster cluster) =>
        cluster.Nodes[0].Services.GetRequiredService<MessageRouteSet>().Get("ledger");

    private static string FindKeyOf(MeshTestCluster cluster, string node) =>
        Enumerable.Range(0, 100).Select(number => $"k{number}").First(key => cluster.OwnerOf<ILedger>(key).Name == node);

    private static long Measure(MeshTestCluster cluster, string name)
    {
        var (factory, sum) = (cluster.Nodes[0].Services.GetRequiredService<IMeterFactory>(), 0L);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == factory && instrument.Name == name)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => sum += value);
        listener.Start();
        listener.RecordObservableInstruments();
        return sum;
    }

    private Task<MeshTestCluster> StartAsync(int nodes = 1, Action<MeshBuilder>? more = null, Action<IServiceCollection>? services = null) =>
        MeshTestCluster.StartAsync(
            nodes,
            new FakeTimeProvider(),
            (mesh => Ledgers.AddTo(mesh)) + more,
            new() { Services = services + (all => all.AddSingleton(_gate)), Log = _log.Enqueue, Timeout = Patience });

    /// <summary>Returns the route of the first node, and a probe that gets what the node drops.</summary>
    private (IActorRef Route, TestProbe Dropped) Observe(MeshTestCluster cluster)
    {
        var (system, probe) = (cluster.Nodes[0].Services.GetRequiredService<ActorSystem>(), CreateTestProbe());
        system.EventStream.Subscribe<Dropped>(probe);
        return (Akka.Hosting.ActorRegistry.For(system).Get<Ledgers>(), probe);
    }

    private sealed class RecordingFilter : IMeshFilter
    {
        public ConcurrentQueue<string> Methods { get; } = new();

        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            Methods.Enqueue(call.Method);
            return next(call);
        }
    }
}
