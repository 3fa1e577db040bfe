using System.Collections.Concurrent;
using Akka.Actor;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Each job's input is its tenant. Its step records the tenant, and then waits until the test opens a gate.</summary>
public sealed class FloodTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private readonly TaskCompletionSource<string> _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private IServiceProvider Services => Cluster.Nodes[0].Services;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Flood_OnThreeNodes_TenantsTakeTurnsAndAllJobsFinish(bool isSent)
    {
        await StartLimitedAsync(nodes: 3, "mesh.requests.default-deadline = 30s, mesh.workflows.concurrent-starts = 1");
        string[] keys = [.. Enumerable.Range(0, 40).Select(number => $"big/{number}"), "quiet/0"];

        await EnqueueAsync(keys[..^1], isSent);
        await WaitUntilAsync(() => Effects.Length == 1);
        await EnqueueAsync(keys[^1..], isSent);
        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any());
        _gate.SetResult("done");

        await WaitUntilAsync(() => keys.All(IsCompleted));
        Assert.Equal(["big", "quiet", "big"], Effects[..3]);
    }

    [Fact]
    public async Task Flood_InTheTestKit_AllStartsRunWithoutTheClock()
    {
        await StartLimitedAsync(nodes: 1, "mesh.workflows.concurrent-starts = 128");
        string[] keys = [.. Enumerable.Range(0, 300).Select(number => $"big/{number}")];

        await EnqueueAsync(keys, isSent: true);

        await WaitUntilAsync(() => Effects.Length == 1 && !Cluster.Database.Tables.AllMail.Any());
        Assert.Equal(0, Services.GetRequiredService<WorkflowEngine>().Pacing!.Waiting);
    }

    [Fact]
    public async Task Flood_LimitedStepIsNotTheFirst_CountsItsAsks()
    {
        Configure = mesh => mesh.AddLimit("mail", limit => limit.Concurrency = 1);
        await StartClusterAsync(async run =>
        {
            await run.Context.StepAsync("prepare", _ => Task.FromResult("prepared"));
            return await WorkAsync(run);
        });
        var engine = Services.GetRequiredService<WorkflowEngine>();
        Assert.False(engine.Pacing!.HasUnpacedAsks("mail"));

        await EnqueueAsync(["big/0"], isSent: false);

        await WaitUntilAsync(() => engine.Pacing.HasUnpacedAsks("mail"));
    }

    [Fact]
    public async Task Notices_FloodOfSentStarts_DelaysNeitherGrantsNorOtherServices()
    {
        await StartLimitedAsync(nodes: 2, "mesh.workflows.concurrent-starts = 3");
        var notified = new ConcurrentQueue<string>();
        var notices = new MailNotices(key =>
        {
            notified.Enqueue(key.Key);
            return _gate.Task;
        })
        {
            Pacing = Services.GetRequiredService<MailNotices>().Pacing,
        };

        _ = notices.Add([.. Enumerable.Range(0, 20).Select(number => CreateMessage("job", $"big{number}", "start"))]);
        Assert.Null(notices.Add([CreateMessage("job", "holder", "$grant"), CreateMessage(LimitCalls.Service, "mail", "$release")]));

        await WaitUntilAsync(() => notified.Count == 8);
        Assert.Equal(["big0", "big1", "big2", "big3", "big4", "big5", "holder", "mail"], notified.Order(StringComparer.Ordinal));
        Assert.Equal(14, notices.CountWaiting("job"));
        Assert.NotNull(notices.Add([CreateMessage("job", "quiet", "start")]));
    }

    [Fact]
    public async Task Pacing_NodeWithoutLimits_PacesNothing()
    {
        await StartClusterAsync(WorkAsync);

        Assert.Null(Services.GetRequiredService<MailNotices>().Pacing!.FindLimit("job"));
    }

    [Fact]
    public async Task Queue_FullOfCalls_RefusesStartsButTakesResultsAndGrants()
    {
        await StartLimitedAsync(nodes: 1, "mesh.services.job.queue-limit = 4");
        var runtime = Services.GetRequiredService<MeshRuntime>();
        var host = runtime.Services.Keyed.Single(keys => keys.Definition.Name == "job");

        // The host counts a request until its key has answered it. Without its actor, the host passes no request to a new key.
        var owner = host.Owner!;
        var silent = new SilentActor();
        host.Owner = silent;
        var replies = new Replies();
        void Send(ReadOnlyMemory<byte> payload) => host.Accept(new IncomingRequest(0, replies, "job", Key, payload, host.Now + Timeout));

        try
        {
            Array.ForEach(["start", "start", "start", "start", "$report", "$checkpoint", "$wake"], name => Send(TypedCall.ToPayload(name, "{}"u8)));
            Send(KeyCalls.Mail);
            Assert.Empty(replies.Reasons);

            Send(TypedCall.ToPayload("start", "{}"u8));
            Send(TypedCall.ToPayload("$report", "{}"u8)); // the reserve is bounded too
            Assert.Equal([Reason.Overloaded, Reason.Overloaded], replies.Reasons);
        }
        finally
        {
            host.Owner = owner;
            silent.Requests.ForEach(request => host.TurnAway(request, host.Moved));
        }
    }

    private static OutgoingMessage CreateMessage(string service, string key, string method) => new(new(service, key), method, "{}"u8.ToArray());

    private Task StartLimitedAsync(int nodes, string hocon)
    {
        Configure = mesh => mesh.AddLimit("mail", limit => limit.Concurrency = 1);
        return StartClusterAsync(WorkAsync, nodes, hocon);
    }

    private Task<string> WorkAsync(Run run) => run.Context.StepAsync(
        "send",
        _ =>
        {
            Record(run.Input);
            return _gate.Task;
        },
        new StepOptions { Limit = "mail", Partition = run.Input });

    private Task EnqueueAsync(string[] keys, bool isSent)
    {
        var tenant = keys[0].Split('/')[0];
        return isSent
            ? Cluster.SendAsync(messages => Array.ForEach(keys, key => messages.To<IJob>(key).Send(job => job.StartAsync(tenant)))).AsTask()
            : Task.WhenAll(keys.Select(key => Cluster.Get<IJob>(key).StartAsync(tenant).AsTask()));
    }

    private bool IsCompleted(string key) =>
        RawJson.FromUtf8(Cluster.Database.Tables.Read(new("job", key))!.Stored.State).ToRecord<WorkflowState>().Instance.Phase
        == WorkflowPhase.Completed;

    private sealed class Replies : IReplySink
    {
        public List<Reason> Reasons { get; } = [];

        public void Reply(ulong id, in AttemptReply answer) => Reasons.Add(answer.Reason);
    }

    private sealed class SilentActor : MinimalActorRef
    {
        public List<IncomingRequest> Requests { get; } = [];

        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems, "/silent");

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender) =>
            Requests.Add(((KeyedServiceActor.Activate)message).Request);
    }
}
