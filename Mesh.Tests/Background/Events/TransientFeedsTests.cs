using Akka.Cluster;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

public sealed class TransientFeedsTests : IDisposable
{
    private static readonly TransientBatch Batch = new(Publisher: 1, Sequence: 1, Previous: 0, IsLast: true, ["{}"u8.ToArray()]);

    private readonly FakeTimeProvider _clock = new();
    private readonly TransientFeeds _feeds;
    private MeshView _view = MeshView.Empty;

    public TransientFeedsTests() => _feeds = new(
        new(["token", "position"], () => _view), new NodeContext("node1", _clock, NullLogger.Instance), () => false, new(1))
    {
        MaxPayloadBytes = 1 << 20,
    };

    public void Dispose() => _feeds.Dispose();

    [Theory]
    [InlineData(MemberStatus.Down, false, 1)]
    [InlineData(MemberStatus.Up, true, 1)]
    [InlineData(MemberStatus.Leaving, false, 1)]
    [InlineData(MemberStatus.Leaving, true, 0)]
    [InlineData(MemberStatus.Exiting, false, 0)]
    public async Task Member_IsRemoved_LeavesAGapInItsTopicsUnlessItHasLeftGracefully(MemberStatus status, bool isReachable, int gaps)
    {
        var member = Members.Of("node2", reachable: isReachable) with { Roles = [NodeRoles.TransientTopicPrefix + "token"] };
        _view = MeshView.Empty with { Members = [member with { Status = status }] };
        var (token, position) = (await GetLastAsync("token/anna"), await GetLastAsync("position/anna"));

        _view = MeshView.Empty;

        Assert.Equal((token + gaps, position), (await GetLastAsync("token/anna"), await GetLastAsync("position/anna")));
    }

    [Fact]
    public async Task Add_MaximumNumberOfKeys_RejectsFurtherKeysUntilOthersExpire()
    {
        var added = Enumerable.Range(0, TransientFeeds.MaxFeeds).Sum(number => _feeds.Add($"token/{number}", Batch));

        Assert.Equal(TransientFeeds.MaxFeeds, added);
        Assert.Null(_feeds.Add("token/further", Batch));
        Assert.Null(await GetLastAsync("token/further"));
        Assert.NotNull(await GetLastAsync("token/0"));
        _clock.Advance(TimeSpan.FromSeconds(TransientFeed.MaxIdleSeconds));
        Assert.Equal(1, _feeds.Add("token/further", Batch));
    }

    private async Task<long?> GetLastAsync(string key) =>
        (await _feeds.ReadAsync(key, default, TimeSpan.Zero, CancellationToken.None))?.Last;
}
