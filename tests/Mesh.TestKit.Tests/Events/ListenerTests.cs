using System.Threading.Channels;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

public sealed class ListenerTests(ITestOutputHelper output) : NewspaperTests(output), IDisposable
{
    private const string Topics = "mesh-topics";
    private const string Times = "article-printed/times";

    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(2));

    public void Dispose() => _patience.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AListenerGetsTheEventsOfItsKeyWithTheirNumbers(bool isStored)
    {
        await using var cluster = await StartAsync(isStored);
        await cluster.Get<IPaper>("times").Print("one", "two");
        await using var events = cluster.Listen<ArticlePrinted>("times", _patience.Token).GetAsyncEnumerator();

        Assert.Equal(["times 1 one", "times 2 two"], await NextAsync(events, 2));
        await cluster.Get<IPaper>("post").Print("other");
        await Assert.ThrowsAsync<MeshException>(async () => await cluster.Get<IPaper>("times").PrintAndRefuse("lie"));
        await cluster.Get<IPaper>("times").Print("three");
        Assert.Equal(["times 3 three"], await NextAsync(events, 1));
    }

    [Fact]
    public async Task ListenersOfOneNodeBeginWhereEachOfThemSays()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1, OnlyPaper);
        var mesh = cluster.Nodes[0].Services.GetRequiredService<IMesh>();
        await cluster.Get<IPaper>("times").Print("one", "two", "three");
        await using var first = mesh.ListenAfter<ArticlePrinted>("times", 0, _patience.Token).GetAsyncEnumerator();
        await NextAsync(first, 3);
        await cluster.Get<IPaper>("times").Print("four");
        await NextAsync(first, 1);

        await using var fromNow = mesh.Listen<ArticlePrinted>("times", _patience.Token).GetAsyncEnumerator();
        var next = NextAsync(fromNow, 1);
        await using var resumed = mesh.ListenAfter<ArticlePrinted>("times", 2, _patience.Token).GetAsyncEnumerator();
        await cluster.Get<IPaper>("times").Print("five");

        Assert.Equal(["times 5 five"], await next);
        Assert.Equal(["times 3 three", "times 4 four", "times 5 five"], await NextAsync(resumed, 3));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AListenerGoesOnWhenTheNodeOfItsTopicEnds(bool isKilled)
    {
        await using var cluster = await StartAsync(isStored: true);
        await using var events = cluster.Listen<ArticlePrinted>("times", _patience.Token).GetAsyncEnumerator();
        await cluster.Get<IPaper>("times").Print("one");
        Assert.Equal(["times 1 one"], await NextAsync(events, 1));

        var owner = cluster.OwnerOf(Topics, Times).Name;
        await (isKilled ? cluster.KillNode(owner) : cluster.StopNode(owner));
        await cluster.Get<IPaper>("times").Print("two");

        Assert.Equal(["times 2 two"], await NextAsync(events, 1));
    }

    [Fact]
    public async Task WhatWasLostWithANodeIsAGapInTheNumbers()
    {
        await using var cluster = await StartAsync(isStored: true);
        await cluster.Get<IPaper>("times").Print("one", "two");
        await ExpectAsync(cluster.Get<IArchive>("times").Show, "one", "two");
        await cluster.KillOwnerOf(Topics, Times);

        await cluster.Get<IPaper>("times").Print("three");

        await using var events = cluster.Listen<ArticlePrinted>("times", _patience.Token).GetAsyncEnumerator();
        Assert.Equal(["times 3 three"], await NextAsync(events, 1));
    }

    [Fact]
    public async Task OnMissed_EventsWereLostWithANode_IsCalledBeforeAnyFurtherEvent()
    {
        await using var cluster = await StartAsync(isStored: true);
        await cluster.Get<IPaper>("times").Print("one", "two", "three");
        await ExpectAsync(cluster.Get<IArchive>("times").Show, "one", "two", "three");
        await cluster.KillOwnerOf(Topics, Times);
        var gaps = Channel.CreateUnbounded<MissedEvents>();
        var options = new TopicListenOptions { After = 1, OnMissed = missed => gaps.Writer.WriteAsync(missed) };

        var mesh = cluster.OwnerOf(Topics, Times).Services.GetRequiredService<IMesh>();
        await using var events = mesh.Listen<ArticlePrinted>("times", options, _patience.Token).GetAsyncEnumerator();
        var next = NextAsync(events, 1);

        Assert.Equal(new MissedEvents { Last = 1, After = 3 }, await gaps.Reader.ReadAsync(_patience.Token));
        await cluster.Get<IPaper>("times").Print("four");
        Assert.Equal(["times 4 four"], await next);
        Assert.Equal(0, gaps.Reader.Count);
    }

    [Fact]
    public async Task WithoutAStoreNumbersBeginAgainOnAnotherNode()
    {
        await using var cluster = await StartAsync(isStored: false, nodes: 3, OnlyPaper);
        await using var events = cluster.Listen<ArticlePrinted>("times", _patience.Token).GetAsyncEnumerator();
        await cluster.Get<IPaper>("times").Print("one", "two");
        await NextAsync(events, 2);
        await Eventually.Async(() => !cluster.Nodes.Any(node => node.HasEventsInMemory), () => "the publisher would send them again", TimeSpan.FromMinutes(1));

        await cluster.KillOwnerOf(Topics, Times);
        Clock.Advance(TimeSpan.FromSeconds(1));
        await cluster.Get<IPaper>("times").Print("three", "four", "five");

        Assert.Equal(["times 1 three", "times 2 four", "times 3 five"], await NextAsync(events, 3));
    }

    [Fact]
    public async Task AListenerThatDoesNotReadIsCutOffAndHoldsUpNobody()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1, OnlyPaper);
        await using var slow = cluster.Listen<ArticlePrinted>("times", _patience.Token).GetAsyncEnumerator();
        await using var quick = cluster.Listen<ArticlePrinted>("times", _patience.Token).GetAsyncEnumerator();
        await cluster.Get<IPaper>("times").Print("one");
        await NextAsync(slow, 1);
        await NextAsync(quick, 1);

        for (var round = 0; round < 10; round++)
        {
            await cluster.Get<IPaper>("times").PrintFor("times", new string('x', 60_000), times: 16);
            Assert.StartsWith($"times {17 + (16 * round)} ", (await NextAsync(quick, 16))[^1], StringComparison.Ordinal);
        }

        Assert.Equal("listener-too-slow", (await Assert.ThrowsAsync<MeshException>(() => NextAsync(slow, 1))).Code);
    }

    [Fact]
    public async Task OnMissed_NodeWithoutAStoreIsKilled_ReportsTheRestartOfTheNumbers()
    {
        await using var cluster = await StartAsync(isStored: false, nodes: 3, OnlyPaper);
        var survivor = cluster.Nodes.First(node => node != cluster.OwnerOf(Topics, Times));
        await using var listener = new TransientListener(survivor.Services.GetRequiredService<IMesh>(), after: 0);
        await cluster.Get<IPaper>("times").Print("one", "two");
        Assert.Equal(["one", "two"], await listener.TakeAsync(2));

        await cluster.KillOwnerOf(Topics, Times);
        Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal([TransientListener.Gap], await listener.TakeAsync(1));
    }

    [Theory]
    [InlineData(true, "five")]
    [InlineData(true)]
    [InlineData(false, "five")]
    public async Task OnMissed_ListenerResumesAfterTheNumbersHaveRestarted_IsCalled(bool isStored, params string[] later)
    {
        var hocon = isStored ? "mesh.services.mesh-topics.expire-after = 1d" : "";
        await using var cluster = await StartAsync(isStored, nodes: 2, OnlyPaper, hocon);
        await cluster.Get<IPaper>("times").Print("one", "two");
        await cluster.Settle();
        await (isStored ? Task.CompletedTask : cluster.KillOwnerOf(Topics, Times));
        Clock.Advance(TimeSpan.FromDays(2));
        await cluster.Settle();
        await cluster.Get<IPaper>("times").Print(["three", "four", .. later]);
        await cluster.Settle();

        var mesh = cluster.Nodes[0].Services.GetRequiredService<IMesh>();
        await using var resumed = new TransientListener(mesh, after: 2);
        await using var fromStart = new TransientListener(mesh, after: 0);

        Assert.Equal((string[])[TransientListener.Gap, .. later], await resumed.TakeAsync(1 + later.Length));
        Assert.Equal(["three", "four"], await fromStart.TakeAsync(2));
    }

    [Fact]
    public async Task OnMissed_ListenerResumesOnAKeyThatKeepsItsNumbers_IsNotCalled()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1, OnlyPaper);
        await cluster.Get<IPaper>("times").Print("one", "two");
        await cluster.Settle();

        await using var resumed = new TransientListener(cluster.Nodes[0].Services.GetRequiredService<IMesh>(), after: 1);

        Assert.Equal(["two"], await resumed.TakeAsync(1));
    }

    [Fact]
    public async Task CancellingEndsTheEnumeration()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1, OnlyPaper);
        using var end = new CancellationTokenSource();
        await using var events = cluster.Listen<ArticlePrinted>("times", end.Token).GetAsyncEnumerator();
        var next = NextAsync(events, 1);

        await end.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => next);
        Assert.Throws<ArgumentException>(() => cluster.Listen<ArticlePrinted>(""));
    }

    [Fact]
    public async Task Listen_ApplicationStops_EndsWithoutAnError()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1, OnlyPaper);
        var services = cluster.Nodes[0].Services;
        await using var events = services.GetRequiredService<IMesh>().Listen<ArticlePrinted>("times", _patience.Token).GetAsyncEnumerator();
        var next = NextAsync(events, 1);

        services.GetRequiredService<Microsoft.Extensions.Hosting.IHostApplicationLifetime>().StopApplication();

        Assert.Empty(await next);
    }

    private static void OnlyPaper(MeshBuilder mesh) => mesh.AddService<IPaper, PaperService>();

    private static async Task<string[]> NextAsync(IAsyncEnumerator<MeshEvent<ArticlePrinted>> events, int count)
    {
        var read = new List<string>();
        while (read.Count < count && await events.MoveNextAsync())
        {
            read.Add($"{events.Current.Key} {events.Current.Number} {events.Current.Value.Title}");
        }

        return [.. read];
    }
}
