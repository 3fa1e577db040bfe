using Mesh.FailureDetection;

namespace Mesh.Tests.FailureDetection;

public sealed class ThreadDemandTests
{
    private ThreadDemand _demand;
    private PoolHealth _health;

    [Theory]
    [InlineData(3, 0)]
    [InlineData(4, 66)]
    public void Check_PoolIsBlocked_AddsThreadsAfterOneSecond(int checks, int minimum) =>
        Assert.Equal(minimum, Run(checks, isLate: true, busy: 2));

    [Fact]
    public void Check_AddedThreadsBlockToo_DoublesThemUpToTheMaximum()
    {
        Run(checks: 4, isLate: true, busy: 2);

        int[] minimums = [.. Enumerable.Range(0, 5).Select(_ => Run(checks: 1, isLate: true, busy: _demand.Minimum))];

        Assert.Equal([132, 264, 528, 1_000, 1_000], minimums);
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(32, 32)]
    [InlineData(32, 2)] // no processor is free
    [InlineData(2, 1)]
    public void Check_LatePoolComputes_AddsNoThreads(int busy, int computing) =>
        Assert.Equal(0, Run(checks: 100, isLate: true, busy, computing));

    [Fact]
    public void Check_ComputingPoolSeemsBlockedAtSingleChecks_AddsNoThreads()
    {
        for (var round = 0; round < 10; round++)
        {
            Assert.Equal(0, Run(checks: 1, isLate: true, busy: 2));
            Assert.Equal(0, Run(checks: 1, isLate: true, busy: 2, computing: 2));
        }
    }

    [Fact]
    public void Check_PoolIsPrompt_MeasuresNothing() =>
        Assert.Equal(0, _demand.Check(TimeSpan.Zero, () => throw new InvalidOperationException()).Minimum);

    [Theory]
    [InlineData(19, 0, 66)]
    [InlineData(20, 0, 0)]
    [InlineData(20, 10, 20)]
    [InlineData(200, 40, 66)]
    public void Check_PoolIsCalm_KeepsThreadsOnlyWhileOthersAreBlocked(int checks, int blocked, int minimum)
    {
        Run(checks: 4, isLate: true, busy: 2);
        _health = default;

        Assert.Equal(minimum, Run(checks, isLate: false, busy: blocked));
    }

    [Fact]
    public void Check_AddedThreadsCompute_GivesThemBackAlthoughThePoolIsLate()
    {
        Run(checks: 4, isLate: true, busy: 2);

        Assert.Equal(0, Run(checks: 20, isLate: true, busy: 66, computing: 66));
    }

    private int Run(int checks, bool isLate, int busy, int computing = 0)
    {
        for (var check = 0; check < checks; check++)
        {
            _health = _health.Check(hasProbeRun: !isLate);
            _demand = _demand.Check(_health.LateFor, () => new(busy, computing, Processors: 2));
        }

        return _demand.Minimum;
    }
}
