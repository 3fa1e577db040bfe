using System.Net;
using System.Net.Sockets;
using Mesh.Upstreams;

namespace Mesh.Tests.Upstreams;

public sealed class DnsSchedulerTests
{
    private static readonly WatchedName Orders = new("orders", DnsName.Parse("http://orders.internal", out _)!);
    private readonly DnsScheduler _rounds = new(new Random(1));

    [Fact]
    public void ANameIsDueAtOnceAndOnceAtATime()
    {
        _rounds.Watch([Orders], At(0));

        Assert.Equal([Orders], _rounds.TakeDue(At(0)).AsEnumerable());
        Assert.Empty(_rounds.TakeDue(At(100)));
    }

    [Theory]
    [InlineData(30, 30)]
    [InlineData(0, 1)]
    [InlineData(86_400, 300)]
    public void Query_TimeToLiveExpires_IsDueAgain(int timeToLive, int due)
    {
        _rounds.Watch([Orders], At(0));
        _rounds.TakeDue(At(0));

        Assert.Equal(DnsChange.Found, _rounds.QueryEnded(Orders, Found(timeToLive, "10.0.0.1"), At(2)));

        Assert.Empty(_rounds.TakeDue(At(2 + due - 0.1)));
        Assert.Single(_rounds.TakeDue(At(2 + due)));
    }

    [Fact]
    public void FailuresArePausedAfterUpToHalfAMinuteAndTheFirstIsNews()
    {
        _rounds.Watch([Orders], At(0));
        var now = 0.0;
        foreach (var pause in new[] { 1.0, 2, 4, 8, 16, 30, 30 })
        {
            Assert.Single(_rounds.TakeDue(At(now)));
            Assert.Equal(
                pause == 1 ? DnsChange.Lost : DnsChange.StillLost, _rounds.QueryEnded(Orders, DnsAnswer.Failed("no answer"), At(now)));
            Assert.Empty(_rounds.TakeDue(At(now + (pause * 0.74))));
            now += pause;
        }

        Assert.Single(_rounds.TakeDue(At(now)));
        Assert.Equal(DnsChange.FoundAgain, _rounds.QueryEnded(Orders, Found(10, "10.0.0.1"), At(now)));
        Assert.Single(_rounds.TakeDue(At(now + 10)));
        Assert.Equal(DnsChange.Lost, _rounds.QueryEnded(Orders, DnsAnswer.Failed("no answer"), At(now + 10)));
    }

    [Fact]
    public void ANameThatIsAnothersIsAskedForNoMore()
    {
        _rounds.Watch([Orders], At(0));
        _rounds.TakeDue(At(0));
        _rounds.Watch([], At(1));

        Assert.Equal(DnsChange.Unwanted, _rounds.QueryEnded(Orders, Found(1, "10.0.0.1"), At(1)));
        Assert.Empty(_rounds.TakeDue(At(100)));
    }

    [Fact]
    public void AChangeElsewhereAsksForNothing()
    {
        _rounds.Watch([Orders], At(0));
        _rounds.TakeDue(At(0));
        _rounds.QueryEnded(Orders, Found(30, "10.0.0.1"), At(0));

        _rounds.Watch([Orders, Orders with { Service = "others" }], At(5));

        Assert.Equal("others", Assert.Single(_rounds.TakeDue(At(5))).Service);
    }

    [Fact]
    public void OnlySoManyAreAskedForAtOnce()
    {
        _rounds.Watch(Enumerable.Range(0, 100).Select(number => Orders with { Service = $"orders{number}" }), At(0));

        var first = _rounds.TakeDue(At(0));

        Assert.Equal(64, first.Length);
        Assert.Empty(_rounds.TakeDue(At(1)));
        _rounds.QueryEnded(first[0], Found(30, "10.0.0.1"), At(1));
        Assert.Single(_rounds.TakeDue(At(1)));
    }

    [Fact]
    public void AnswersAreEqualWhateverTheirOrder() => Assert.Equal(
        Found(1, "10.0.0.2", "10.0.0.10", "::1").MergeInto([]).AsEnumerable(),
        Found(1, "::1", "10.0.0.10", "10.0.0.2", "10.0.0.2").MergeInto([]));

    [Fact]
    public void WhatWasKnownStaysWhileThereIsNoAnswer()
    {
        var known = Found(1, "10.0.0.1").MergeInto([]);

        Assert.Equal(known.AsEnumerable(), DnsAnswer.Failed("no answer").MergeInto(known));
        Assert.Equal("10.0.0.2", Assert.Single(Found(1, "10.0.0.2").MergeInto(known)).Address.ToString());
    }

    [Fact]
    public void WhatNobodyAnsweredForStays()
    {
        var known = Found(1, "10.0.0.1", "::1").MergeInto([]);
        var answer = Found(1, "10.0.0.2") with { Gaps = [new("orders.internal", AddressFamily.InterNetworkV6)] };

        Assert.Equal(["10.0.0.2", "::1"], answer.MergeInto(known).Select(server => server.Address.ToString()));
    }

    [Fact]
    public void ANameHasItsFirstServersAlone()
    {
        var many = Enumerable.Range(0, 200).Select(number => $"10.0.0.{number}").ToArray();

        var servers = Found(1, many).MergeInto([]);

        Assert.Equal(DnsAnswer.MaxServers, servers.Length);
        Assert.Equal(many.Take(DnsAnswer.MaxServers), servers.Select(server => server.Address.ToString()));
    }

    [Fact]
    public void WhatNothingRefersToIsLeftOverAfterAWhile()
    {
        var leftovers = new OrphanedEntries(TimeSpan.FromSeconds(60));
        leftovers.Update(["a", "b"], At(0));
        leftovers.Update(["a"], At(30));
        leftovers.Update(["a", "b"], At(50));

        Assert.Empty(leftovers.Expired(At(59)));
        Assert.Equal("a", Assert.Single(leftovers.Expired(At(60))));
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private static DnsAnswer Found(int timeToLive, params string[] addresses) => new(
        [.. addresses.Select(address => new ResolvedServer(IPAddress.Parse(address), 80, 1, "orders.internal"))],
        TimeSpan.FromSeconds(timeToLive),
        [],
        null);
}
