using Mesh.Services;

namespace Mesh.Tests.Simulation.Overload;

/// <summary>A heap of 384 MiB in virtual time, in which a state takes three times its stored size.</summary>
public sealed class EvictionTests
{
    private const long AvailableBytes = 384L << 20;

    [Theory]
    [InlineData(64_000, 0.1)]
    [InlineData(64_000, 0.7)]
    [InlineData(1 << 20, 0.1)]
    [InlineData(1 << 20, 0.7)]
    public void NewKeys_WithLargeStates_FitTheHeapOnlyWithTheRule(int stateBytes, double applicationShare)
    {
        Assert.InRange(Run(int.MaxValue, stateBytes, applicationShare).PeakBytes, 0, AvailableBytes);
        Assert.True(Run(int.MaxValue, stateBytes, applicationShare, evicts: false).PeakBytes > AvailableBytes);
    }

    [Theory]
    [InlineData(64_000, 0.9)]
    [InlineData(300_000, 0.5)]
    public void BusyKeys_TheApplicationHoldsTheMemory_AreLoadedOnce(int stateBytes, double applicationShare) =>
        Assert.Equal(100, Run(keyCount: 100, stateBytes, applicationShare).Loads);

    [Theory]
    [InlineData(0.6, false)]
    [InlineData(0.8, true)]
    public void SmallKey_IdleForAMinute_LeavesOnlyANearlyFullHeap(double heapShare, bool leaves) => Assert.Equal(
        leaves, EvictionRule.FindCutoff([new(TimeSpan.Zero, 100)], TimeSpan.FromMinutes(1), (long)(AvailableBytes * heapShare), AvailableBytes) is not null);

    /// <summary>Makes 150 calls a second to random keys, for a minute.</summary>
    private static (long PeakBytes, int Loads) Run(int keyCount, int stateBytes, double applicationShare, bool evicts = true)
    {
        var (random, keys) = (new SeededRandom(1), new Dictionary<int, IdleKey>());
        var (peakBytes, loads) = (0L, 0);
        for (var call = 0; call < 9_000; call++)
        {
            var (now, key) = (TimeSpan.FromSeconds(call / 150.0), random.Next(keyCount));
            loads += keys.ContainsKey(key) ? 0 : 1;
            keys[key] = new(now, stateBytes);
            var heapBytes = (long)(AvailableBytes * applicationShare) + (3L * stateBytes * keys.Count);
            peakBytes = Math.Max(peakBytes, heapBytes);
            if (evicts && call % 15 == 0 && EvictionRule.FindCutoff([.. keys.Values], now, heapBytes, AvailableBytes) is { } cutoff)
            {
                keys = keys.Where(pair => pair.Value.LastUsed > cutoff).ToDictionary();
            }
        }

        return (peakBytes, loads);
    }
}
