using Mesh.Faults.Checking;

namespace Mesh.FunctionalTests.Tools;

public sealed class CounterHistoryTests
{
    [Fact]
    public void FindViolations_ReadsOverlapTheIncrement_AcceptsBothValues() =>
        Assert.Empty(CounterHistory.FindViolations([Increment(1, 10, 20), Read(1, 11, 13), Read(0, 12, 19), Read(1, 21, 22)]));

    [Fact]
    public void FindViolations_ReadMissesAnAnsweredIncrement_ReportsIt() =>
        Assert.Single(CounterHistory.FindViolations([Increment(1, 10, 20), Read(0, 21, 22)]));

    [Fact]
    public void FindViolations_ReadIsOlderThanAnEarlierRead_ReportsIt() =>
        Assert.Single(CounterHistory.FindViolations([Increment(1, 10, 20), Read(1, 11, 12), Read(0, 13, 14)]));

    [Fact]
    public void FindViolations_ReadSeesAnIncrementBeforeItBegan_ReportsIt() =>
        Assert.Single(CounterHistory.FindViolations([Read(1, 1, 2), Increment(1, 10, 20)]));

    [Fact]
    public void FindViolations_TwoIncrementsReturnOneValue_ReportsIt() =>
        Assert.Single(CounterHistory.FindViolations([Increment(1, 10, 20), Increment(1, 11, 21)]));

    private static CounterCall Increment(long value, long from, long to) => new(IsIncrement: true, value, new(from, to));

    private static CounterCall Read(long value, long from, long to) => new(IsIncrement: false, value, new(from, to));
}
