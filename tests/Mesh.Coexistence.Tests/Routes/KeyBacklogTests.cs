using Mesh.Routing;

namespace Mesh.Coexistence.Tests.Routes;

public sealed class KeyBacklogTests
{
    private const int MaxRunning = 3;

    private static readonly BacklogLimit Limit = new(Free: 20, Share: 2, Total: 26, "full");

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Backlog_RandomSteps_KeepsOrderPaceAndLimits(int seed)
    {
        var (random, backlog) = (new Random(seed), new KeyBacklog<(string Key, int Number)>(MaxRunning));
        var (waiting, running) = (new List<(string Key, int Number)>(), new List<string>());
        var refused = 0;
        for (var step = 0; step < 5_000; step++)
        {
            var choice = random.Next(200);
            if (choice == 0)
            {
                Assert.Equal(waiting.OrderBy(call => call.Key), backlog.TakeWaiting().OrderBy(call => call.Key)); // a stable sort
                waiting.Clear();
            }
            else if (choice < 130)
            {
                var key = random.Next(2) == 0 ? "flooded" : $"k{random.Next(12)}";
                var count = waiting.Count + running.Count;
                var fits = count < Limit.Free || (count < Limit.Total && waiting.Count(call => call.Key == key) < Limit.Share);
                Assert.Equal(fits, backlog.TryAdd(key, (key, step), Limit));
                waiting.AddRange(fits ? [(key, step)] : []);
                refused += fits ? 0 : 1;
            }
            else if (running.Count > 0)
            {
                var key = running[random.Next(running.Count)];
                running.Remove(key);
                backlog.End(key);
            }

            if (backlog.StartNext() is var (startedKey, started))
            {
                Assert.DoesNotContain(startedKey, running);
                Assert.Equal(waiting.First(call => call.Key == startedKey), started);
                waiting.Remove(started);
                running.Add(startedKey);
            }

            Assert.True(running.Count == MaxRunning || waiting.TrueForAll(call => running.Contains(call.Key)), $"wrong pace in step {step}");
            Assert.Equal((waiting.Count + running.Count, running.Count), (backlog.Count, backlog.Running));
            Assert.Equal(waiting.Select(call => call.Key).Union(running).Order(), backlog.Keys.Order());
        }

        Assert.True(refused > 0);
    }

    [Fact]
    public void StartNext_OneKeyIsFlooded_GivesOtherKeysTheirTurn()
    {
        var backlog = new KeyBacklog<int>(places: 1);
        Array.ForEach(["a", "a", "a", "b", "c"], key => backlog.TryAdd(key, 0, BacklogLimit.None));
        var order = "";

        while (backlog.StartNext() is var (key, _))
        {
            order += key;
            backlog.End(key);
        }

        Assert.Equal("abcaa", order);
    }

    [Fact]
    public void StartNext_KeysAreHeld_SkipsThemUntilTheyAreReleased()
    {
        var backlog = new KeyBacklog<int>(places: 2);
        backlog.Hold(keys: null);
        Array.ForEach(["a", "b", "c"], key => backlog.TryAdd(key, key[0], BacklogLimit.None));
        Assert.Null(backlog.StartNext());

        backlog.Hold(["a", "b"]);
        Assert.Equal("c", backlog.StartNext()?.Key);
        Assert.Null(backlog.StartNext());
        backlog.Hold(["a"]);
        Assert.Equal("b", backlog.StartNext()?.Key);

        Assert.Equal(["a"], backlog.HeldKeys);
        Assert.Equal(['a'], backlog.TakeWaiting());
        Assert.Equal(["b", "c"], backlog.Keys.Order());
    }
}
