using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class JobToolTests : BackgroundWorkTest
{
    private const string Service = "parcels";

    public JobToolTests(ITestOutputHelper output)
        : base(output) => Configure += mesh => mesh.AddService<IParcels, Parcels>(service => service.MessageAttempts = 1);

    [MeshService(Service)]
    public interface IParcels
    {
        ValueTask Ship(string text, CancellationToken cancellationToken);
    }

    [Fact]
    public async Task Cancel_RunningJob_SignalsItsTokenAndLeavesARecord()
    {
        await StartClusterAsync(_ => Task.FromResult(""), nodes: 2);
        await Cluster.SendAsync(messages => Enqueue(messages, "slow"));
        await WaitUntilAsync(() => !Office.Begun.IsEmpty);
        Assert.Equal("0 0 1 0 0 0", await CountAsync(Service));
        Assert.Equal("slow", Assert.Single(await ListAsync(Service, BackgroundState.Running)).JobId);
        Assert.True(await Background.FindJobAsync(Service, "slow") is { State: MeshJobState.Running, Node: not null, Attempts: 1 });

        Assert.True(await Background.CancelJobAsync(Service, "slow"));

        await Cluster.WaitUntilIdleAsync();
        Assert.Equal("0 0 0 0 0 0", await CountAsync(Service));
        Assert.Contains("State canceled", await RunAsync("job", ("service", Service), ("id", "slow")), StringComparison.Ordinal);
        Assert.StartsWith("Nothing was canceled", await RunAsync("cancel", ("service", Service), ("id", "slow")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunNow_ScheduledJob_LeavesARecordForADay()
    {
        await StartClusterAsync(_ => Task.FromResult(""));
        var id = "";
        await Cluster.SendAsync(messages => id = messages.EnqueueAfter<IParcels>(Day, parcels => parcels.Ship("a", CancellationToken.None)));
        var item = Assert.Single(await ListAsync(Service, BackgroundState.Scheduled));
        Assert.Equal((BackgroundItemKind.Job, id), (item.Kind, item.JobId));
        Assert.Equal("1 0 0 0 0 0", await CountAsync(Service));
        Assert.Equal(0, (await Background.ChangeAsync(BackgroundAction.RunNow, Select(Service, BackgroundState.Retrying))).Matched);

        await Background.ChangeAsync(BackgroundAction.RunNow, Select(Service, BackgroundState.Scheduled) with { Ids = [item.Id] });

        await Cluster.WaitUntilIdleAsync();
        Assert.True(await Cluster.FindJobAsync<IParcels>(id) is { State: MeshJobState.Succeeded, Arguments: null });
        Clock.Advance(Day + Day);
        Assert.Null(await Background.FindJobAsync(Service, id));
    }

    [Fact]
    public async Task Delete_FailedJob_RecordsItAsDiscarded()
    {
        await StartClusterAsync(_ => Task.FromResult(""));
        await Cluster.SendAsync(messages => Enqueue(messages, "bad"));
        await WaitForCountsAsync(Service, "0 0 0 0 0 1");
        Assert.True(await Background.FindJobAsync(Service, "bad") is { State: MeshJobState.Failed, Error: not null });
        Assert.True(await Cluster.FindJobAsync<IParcels>("bad") is { State: MeshJobState.Failed, Error: null, Arguments: not null });

        await Background.ChangeAsync(BackgroundAction.Delete, Select(Service, BackgroundState.Failed));

        Assert.True(await Background.FindJobAsync(Service, "bad") is { State: MeshJobState.Discarded });
    }

    [Fact]
    public async Task Cancel_DelayedStartOfAWorkflow_LeavesARecord()
    {
        await StartClusterAsync(_ => Task.FromResult(""));
        var id = "";
        await Cluster.SendAsync(messages => id = messages.EnqueueAfter<IJob>(Day, job => job.StartAsync("a")));
        await WaitForCountsAsync("job", "1 0 0 0 0 0");
        Assert.True(await Background.FindJobAsync("job", id) is { State: MeshJobState.Scheduled });

        Assert.True(await Background.CancelJobAsync("job", id));

        Assert.True(await Background.FindJobAsync("job", id) is { State: MeshJobState.Canceled });
    }

    [Fact]
    public async Task Find_JobOfAnotherTenant_IsUnknownOrRefused()
    {
        Configure += mesh => mesh.AddContext<Shipper>().AddFilter<ShipperFilter>();
        await StartClusterAsync(_ => Task.FromResult(""));
        var (own, other, id) = (Cluster.WithContext(new Shipper("a/")), Cluster.WithContext(new Shipper("b/")), "");
        await own.SendAsync(messages =>
        {
            Enqueue(messages, "17");
            id = messages.Enqueue<IParcels>(parcels => parcels.Ship("a", CancellationToken.None));
        });

        Assert.Equal("a/17", (await own.FindJobAsync<IParcels>("17"))?.Id);
        Assert.NotNull(await own.FindJobAsync<IParcels>(id));
        Assert.Null(await other.FindJobAsync<IParcels>("17"));
        Assert.Null(await other.FindJobAsync<IParcels>("a/17"));
        await Assert.ThrowsAnyAsync<MeshException>(() => other.FindJobAsync<IParcels>(id).AsTask());
    }

    [Fact]
    public async Task Find_RecordsAreOff_DoesNotKnowAnEndedJob()
    {
        await StartClusterAsync(_ => Task.FromResult(""), hocon: "mesh.services.parcels.job-records = off");
        await Cluster.SendAsync(messages => Enqueue(messages, "17"));

        await Eventually.Async(async () => await Background.FindJobAsync(Service, "17") is null, () => "the job is known", Timeout);

        Assert.Single(Office.Delivered);
    }

    [Fact]
    public async Task Find_InAFakeMesh_FollowsTheSends()
    {
        IMesh mesh = new FakeMesh();
        await mesh.SendAsync(messages => Enqueue(messages, "17"));
        Assert.True(await mesh.FindJobAsync<IParcels>("17") is { State: MeshJobState.Queued });

        await mesh.SendAsync(messages => messages.Job<IParcels>("17").Cancel());

        Assert.True(await mesh.FindJobAsync<IParcels>("17") is { State: MeshJobState.Canceled });
        Assert.Null(await mesh.FindJobAsync<IParcels>("18"));
    }

    private static void Enqueue(IMessages messages, string id) => messages.Job<IParcels>(id).Enqueue(parcels => parcels.Ship(id, CancellationToken.None));

    public sealed class Parcels(PostOffice office) : IParcels
    {
        public async ValueTask Ship(string text, CancellationToken cancellationToken) => await office.DeliverAsync(text).WaitAsync(cancellationToken);
    }

    public sealed record Shipper(string Prefix);

    public sealed class ShipperFilter(IMeshContext<Shipper> shipper) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public string? GetJobKeyPrefix(MeshSend send) => shipper.Value.Prefix;

        public void OnSend(MeshSend send)
        {
            if (!send.Key.StartsWith(shipper.Value.Prefix, StringComparison.Ordinal))
            {
                throw MeshException.Forbidden("The key belongs to another tenant.");
            }
        }
    }
}
