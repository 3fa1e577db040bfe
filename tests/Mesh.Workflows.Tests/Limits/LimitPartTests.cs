namespace Mesh.Workflows.Tests;

/// <summary>The parts of a limit that need no cluster.</summary>
public sealed class LimitPartTests
{
    private readonly Random _random = new(74);

    [Fact]
    public void RateWindow_UnderConstantDemand_NeverExceedsItsRateAndNearlyReachesIt()
    {
        var (rate, window, now) = (new LimitRate(100, TimeSpan.FromMinutes(1)), RateWindow.Empty, DateTimeOffset.UnixEpoch);
        var grants = new List<DateTimeOffset>();
        while (now < DateTimeOffset.UnixEpoch.AddHours(1))
        {
            window = window.MoveTo(now, rate);
            if (window.FindPauseEnd(rate) is { } end)
            {
                now = end;
                continue;
            }

            window = window.Add(now, rate);
            grants.Add(now);
            now = now.AddMilliseconds(_random.Next(300));
            Assert.InRange(window.Groups.Count, 1, 52);
        }

        Assert.All(grants.Zip(grants.Skip(rate.Count)), pair => Assert.True(pair.Second - pair.First >= rate.Period));
        Assert.InRange(grants.Count, 5_800, 6_000);
    }

    [Fact]
    public void RateWindow_AfterARefundOrAJumpOfTheClock_DoesNotStall()
    {
        var (rate, now) = (new LimitRate(1, TimeSpan.FromMinutes(1)), DateTimeOffset.UnixEpoch);

        Assert.Null(RateWindow.Empty.Add(now, rate).Refund(now).FindPauseEnd(rate));
        Assert.Equal(now + rate.Period, RateWindow.Empty.Add(now.AddYears(1), rate).MoveTo(now, rate).FindPauseEnd(rate));
    }

    [Fact]
    public async Task WaiterQueue_WithASmallCache_AgreesWithItsCollection()
    {
        var (stored, queue) = (new FakeStateMap<string, RawJson>(), new WaiterQueue(pageSize: 3, maxCached: 20));
        for (var round = 0; round < 3_000; round++)
        {
            var ticket = new SlotTicket("limit", $"{_random.Next(5)}", $"{_random.Next(30):D2}");
            if (_random.Next(2) == 0)
            {
                queue.Add(stored, new(ticket, "case", "key", "step", default));
            }
            else
            {
                queue.Remove(stored, ticket.EntryKey);
            }

            var from = _random.Next(3) switch { 0 => "", 1 => ticket.EntryKey, _ => $"{ticket.PartitionKey}~" };
            var expected = stored.Items.Select(entry => entry.Key).FirstOrDefault(key => string.CompareOrdinal(key, from) >= 0);
            Assert.Equal(expected, (await queue.FindFirstAsync(stored, from))?.Ticket.EntryKey);
        }
    }

    [Fact]
    public async Task LimitSlots_WithManyFullPartitions_ServesTheOthersInTurnWithoutReadingTheFullOnes()
    {
        var slots = new LimitSlots { Waiters = new(pageSize: 5, maxCached: 100) };
        var (holders, waiters) = (new FakeStateMap<string, RawJson>(), new FakeStateMap<string, RawJson>());
        var (counted, last) = (new CountedReads(waiters), "");
        var queue = new SortedDictionary<string, SlotClaim>(StringComparer.Ordinal);
        for (var number = 0; number < 1_200; number++)
        {
            var claim = new SlotClaim(new("limit", $"{number % 100}", $"{number:D5}"), "case", "key", "step", default);
            slots.AddWaiter(waiters, queue[claim.Ticket.EntryKey] = claim);
            if (number < 100)
            {
                Grant(claim);
            }
        }

        Assert.Null(await slots.FindNextAsync(counted, last, maxPerPartition: 1));
        counted.Reads = 0;
        for (var round = 0; round < 10; round++)
        {
            var freed = slots.Holders.Values.OrderBy(_ => _random.Next()).Take(3).Select(holder => holder.Ticket).ToList();
            freed.ForEach(ticket => slots.RemoveHolder(holders, ticket));
            var turns = freed.Select(ticket => ticket.PartitionKey).Order(StringComparer.Ordinal);
            foreach (var partition in turns.OrderBy(key => string.CompareOrdinal(key, last) <= 0).ToArray())
            {
                var next = await slots.FindNextAsync(counted, last, maxPerPartition: 1);
                Assert.Equal(queue.First(entry => entry.Key.StartsWith(partition, StringComparison.Ordinal)).Value, next);
                Grant(next!);
            }

            Assert.Null(await slots.FindNextAsync(counted, last, maxPerPartition: 1));
        }

        Assert.InRange(counted.Reads, 0, 30);
        var newcomer = new SlotClaim(new("limit", "new", "1"), "case", "key", "step", default);
        slots.AddWaiter(waiters, newcomer);
        Assert.Equal(newcomer, await slots.FindNextAsync(counted, last, maxPerPartition: 1));
        Grant(newcomer);
        Assert.NotNull(await slots.FindNextAsync(counted, last, maxPerPartition: 2));

        void Grant(SlotClaim claim)
        {
            queue.Remove(claim.Ticket.EntryKey);
            slots.Waiters.Remove(waiters, claim.Ticket.EntryKey);
            slots.SetHolder(holders, claim);
            last = claim.Ticket.PartitionKey;
        }
    }

    [Fact]
    public void AddLimit_WithInvalidSettings_Throws()
    {
        var mesh = new MeshBuilder().AddLimit("taken", limit => limit.Concurrency = 1);
        (string Name, Action<LimitOptions> Configure, string Error)[] mistakes =
        [
            ("Carrier", limit => limit.Concurrency = 1, "name \"Carrier\" is invalid"),
            ("taken", limit => limit.Concurrency = 1, "already added"),
            ("carrier", _ => { }, "has no effect"),
            ("carrier", limit => limit.Concurrency = 0, "Concurrency is 0"),
            ("carrier", limit => (limit.Concurrency, limit.ConcurrencyPerPartition) = (1, 2), "ConcurrencyPerPartition is 2"),
            ("carrier", limit => limit.Rate = new(1, TimeSpan.Zero), "Rate is 1"),
        ];

        Assert.All(mistakes, mistake => Assert.Contains(
            mistake.Error,
            Assert.Throws<ArgumentException>(() => mesh.AddLimit(mistake.Name, mistake.Configure)).Message,
            StringComparison.Ordinal));
    }

    private sealed class CountedReads(FakeStateMap<string, RawJson> inner) : IStateMap<string, RawJson>
    {
        public int Reads { get; set; }

        public IAsyncEnumerable<KeyValuePair<string, RawJson>> Entries(
            KeyRange<string> range = default, bool descending = false, int? limit = null, CancellationToken cancellationToken = default)
        {
            Reads++;
            return inner.Entries(range, descending, limit, cancellationToken);
        }

        public ValueTask<RawJson?> GetAsync(string key, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public ValueTask<bool> ContainsKeyAsync(string key, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public ValueTask<long> CountAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public void Set(string key, RawJson value) => throw new NotSupportedException();

        public void Remove(string key) => throw new NotSupportedException();

        public void Clear() => throw new NotSupportedException();
    }
}
