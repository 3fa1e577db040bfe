using Mesh.FailureDetection;
using Mesh.Primitives;
using Mesh.Tests.Transport;

namespace Mesh.Tests.FailureDetection;

public sealed class ThreadSupplyTests
{
    private static readonly PoolHealth Late = PoolHealthTests.After("....");

    private readonly ListLogger _log = new();
    private readonly PoolMinimum _minimum;
    private int _poolMinimum = 2;
    private int _blocked = 2;

    public ThreadSupplyTests() => _minimum = new(() => _poolMinimum, threads => _poolMinimum = threads);

    [Fact]
    public void Check_PoolIsBlockedAndThenCalm_RaisesAndRestoresTheMinimum()
    {
        using var node = Starve(_minimum);
        Assert.Equal((66, 64), (_poolMinimum, _minimum.Added));

        Calm(node);

        Assert.Equal((2, 0), (_poolMinimum, _minimum.Added));
        Assert.Equal(["Thread pool minimum raised to 66", "Thread pool minimum restored"], _log.All.Select(line => line.Split(':')[0]));
    }

    [Theory]
    [InlineData(32, 66)]
    [InlineData(200, 200)]
    public void Check_ApplicationSetsAMinimumMeanwhile_KeepsThatMinimum(int set, int during)
    {
        using var node = Starve(_minimum);

        _poolMinimum = set;
        node.Check(Late);
        Assert.Equal(during, _poolMinimum);

        Calm(node);
        Assert.Equal(set, _poolMinimum);
    }

    [Fact]
    public void Dispose_TwoNodesShareThePool_RestoresTheMinimumWithTheLastNode()
    {
        var (first, second) = (Starve(_minimum), Starve(_minimum));
        Assert.Equal(66, _poolMinimum);

        first.Dispose();
        Assert.Equal(66, _poolMinimum);

        second.Dispose();
        Assert.Equal(2, _poolMinimum);
    }

    [Fact]
    public void Check_MethodsAreAbandonedAndANodeStartsMeanwhile_KeepsTheirThreads()
    {
        using var node = Starve(_minimum);
        _minimum.AddLost(3);
        _minimum.Raise(32);

        Calm(node);
        Assert.Equal(35, _poolMinimum);

        _minimum.AddLost(-3);
        Assert.Equal(32, _poolMinimum);
    }

    [Fact]
    public void Check_ConfigurationFixesTheMinimum_ReportsNoThreads()
    {
        var minimum = new PoolMinimum(() => 2, _ => { });

        using var node = Starve(minimum);

        Assert.Equal(0, minimum.Added);
        Assert.Empty(_log.All);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(250, false)] // other processes take half of both processors
    [InlineData(500, false)]
    public void EstimateComputing_ProcessorTimeOfOneCheck_TellsWhetherThePoolIsBlocked(int milliseconds, bool isBlocked)
    {
        var computing = PoolUseMeter.EstimateComputing(TimeSpan.FromMilliseconds(milliseconds), PoolHealth.CheckInterval);

        Assert.Equal(isBlocked, new PoolUse(Busy: 8, computing, Processors: 2).IsBlocked);
    }

    [Fact]
    public async Task CountComputing_OnAPoolThread_CountsThatThreadOnLinux()
    {
        var computing = await Task.Run(ProcessThreads.CountComputing);

        Assert.True(OperatingSystem.IsLinux() ? computing > 0 : computing is null);
    }

    private ThreadSupply Starve(PoolMinimum minimum)
    {
        var node = new ThreadSupply(minimum, () => new(_blocked, Computing: 0, Processors: 2), _log);
        node.Check(Late);
        node.Check(Late);
        return node;
    }

    private void Calm(ThreadSupply node)
    {
        _blocked = 0;
        for (var check = 0; check < 20; check++)
        {
            node.Check(default);
        }
    }
}
