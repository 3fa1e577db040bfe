using System.Collections.Frozen;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Tests.Services;
using Mesh.Tests.Support;

namespace Mesh.Tests.Routing;

/// <summary>Requests for this node's own strict keys while it has no lease.</summary>
public sealed class OwnLeaseTests : ActorTest
{
    private static readonly TimeSpan HalfTheDeadline = TimeSpan.FromSeconds(1);

    private readonly StrictRig _rig;
    private readonly RequestRouter _router;

    public OwnLeaseTests()
    {
        var options = TestOptions.Of();
        _rig = new StrictRig(Sys) { HasLease = false };
        _router = new RequestRouter("node1", options.Requests, options.Decisions, _rig.Clock, new Random(1));
        var self = new LocalPeer("node1", new ServiceHosts([_rig.Host], _rig.Running), _router);
        var routes = RoutingRig.RoutesOver([self], _rig.Host.Definition, strict: true);
        _router.Routes = new RouteTable(new Dictionary<string, ServiceRoutes> { ["s"] = routes }.ToFrozenDictionary(), IsInCluster: true);
    }

    [Fact]
    public async Task TheCallerLearnsThatNothingRanEvenIfThePoolIsBehind()
    {
        await _rig.TakeAsync("node1");
        var sent = SendAsync();
        var queued = new List<IThreadPoolWorkItem>();
        WorkPool.Redirect(queued.Add);
        try
        {
            Pass(HalfTheDeadline);
            Pass(HalfTheDeadline);
        }
        finally
        {
            WorkPool.Redirect(null);
        }

        queued.ForEach(work => work.Execute());

        var result = await sent;
        Assert.Equal((Outcome.Unreachable, Reason.NoLease, 2), (result.Outcome, result.Reason, result.Attempts));
    }

    [Fact]
    public async Task ARequestRunsOnceTheLeaseIsBack()
    {
        await _rig.TakeAsync("node1");
        var sent = SendAsync();
        _rig.HasLease = true;
        Pass(HalfTheDeadline);

        var result = await sent;
        Assert.Equal((Outcome.Replied, 2), (result.Outcome, result.Attempts));
    }

    private Task<RequestResult> SendAsync() => _router
        .SendAsync("s", "k", "go"u8.ToArray(), new() { Deadline = 2 * HalfTheDeadline }, CancellationToken.None, holdsCaller: true)
        .AsTask()
        .WaitAsync(Patience);

    private void Pass(TimeSpan time)
    {
        _rig.Clock.Advance(time);
        _router.EndOverdue();
    }
}
