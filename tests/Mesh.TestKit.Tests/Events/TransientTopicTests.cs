using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

public sealed class TransientTopicTests(ITestOutputHelper output) : NewspaperTests(output)
{
    private const string Service = "mesh-transient-topics";
    private const string Times = "article-printed/times";

    [Fact]
    public async Task PublishAsync_SeveralNodesWithoutAStore_ArriveInEachPublishersOrder()
    {
        const int Count = 3_000;
        await using var cluster = await StartAsync(isStored: false, nodes: 3, Declare);
        await using var listener = await TransientListener.StartAsync(GetMesh(cluster.Nodes[0]));

        await Task.WhenAll(cluster.Nodes.Select(node => Task.Run(async () =>
        {
            var mesh = GetMesh(node);
            for (var number = 0; number < Count; number++)
            {
                await mesh.PublishAsync("times", new ArticlePrinted($"{node.Name} {number}"));
            }
        })));

        var received = await listener.TakeAsync(3 * Count);
        Assert.All(cluster.Nodes, node => Assert.Equal(
            Enumerable.Range(0, Count).Select(number => $"{node.Name} {number}"),
            received.Where(title => title.StartsWith(node.Name, StringComparison.Ordinal))));
    }

    [Fact]
    public async Task Listen_OfTheTestCluster_GetsEventsThatWerePublishedBefore()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 2, Declare);

        await cluster.PublishAsync("post", new ArticlePrinted("other"));
        await cluster.PublishAsync("times", new ArticlePrinted("one"));
        await cluster.PublishAsync("times", new ArticlePrinted("two"));
        await cluster.Settle();

        var events = await cluster.Listen<ArticlePrinted>("times").Take(2).ToListAsync();
        Assert.Equal(["one", "two"], events.Select(received => received.Value.Title));
        Assert.Equal(events[0].Number + 1, events[1].Number);
    }

    [Fact]
    public async Task Listen_AfterAnEventThatIsInMemory_ResumesWithoutAGap()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 2, Declare);
        await PublishAsync(cluster, "one", "two", "three");
        var first = await cluster.Listen<ArticlePrinted>("times").FirstAsync();

        await using var listener = new TransientListener(GetMesh(cluster.Nodes[0]), first.Number);

        Assert.Equal(["two", "three"], await listener.TakeAsync(2));
    }

    [Fact]
    public async Task Listen_AfterAnEventOfAFormerOwner_ReportsAGap()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 2, Declare);
        await PublishAsync(cluster, "one", "lost");
        var first = await cluster.Listen<ArticlePrinted>("times").FirstAsync();
        await cluster.KillOwnerOf(Service, Times);
        await PublishAsync(cluster, "three", "four", "five");
        await cluster.Listen<ArticlePrinted>("times").FirstAsync(received => received.Value.Title == "five"); // Settle may give up earlier

        await using var listener = new TransientListener(GetMesh(cluster.Nodes[0]), first.Number);

        Assert.Equal([TransientListener.Gap], await listener.TakeAsync(1));
        await PublishAsync(cluster, "six");
        Assert.Equal(["six"], await listener.TakeAsync(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Listener_OwnerEnds_IsToldAndContinues(bool isKilled)
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 3, Declare);
        var owner = cluster.OwnerOf(Service, Times);
        await using var listener = await TransientListener.StartAsync(GetMesh(cluster.Nodes.First(node => node != owner)));
        await PublishAsync(cluster, "one");
        Assert.Equal(["one"], await listener.TakeAsync(1));

        await (isKilled ? cluster.KillNode(owner.Name) : cluster.StopNode(owner.Name));

        Assert.Equal([TransientListener.Gap], await listener.TakeAsync(1));
        await PublishAsync(cluster, "two");
        Assert.Equal("two", await listener.TakeEventAsync());
    }

    [Fact]
    public async Task Listener_PublisherCrashesWithoutAnOpenSeries_IsTold()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 2, Declare);
        var owner = cluster.OwnerOf(Service, Times);
        await using var listener = await TransientListener.StartAsync(GetMesh(owner));

        await cluster.KillNode(cluster.Nodes.First(node => node != owner).Name);

        Assert.Equal([TransientListener.Gap], await listener.TakeAsync(1));
    }

    [Fact]
    public async Task Listener_KeyMovesToANewNode_IsToldAndContinues()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 2, Declare, "mesh.service-defaults.slow-start = 1m");
        var owner = cluster.OwnerOf(Service, Times);
        await cluster.StopNode(owner.Name);
        await using var listener = await TransientListener.StartAsync(GetMesh(cluster.Nodes[0]));

        await cluster.StartNode(owner.Name);

        Assert.Equal([TransientListener.Gap], await listener.TakeAsync(1));
        await PublishAsync(cluster, "one");
        Assert.Equal("one", await listener.TakeEventAsync());
    }

    [Fact]
    public async Task PublishAsync_NodeStopsAtOnce_SendsWhatIsQueued()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 2, Declare);
        var owner = cluster.OwnerOf(Service, Times);
        var publisher = cluster.Nodes.First(node => node != owner);
        await using var listener = await TransientListener.StartAsync(GetMesh(owner));
        string[] titles = [.. Enumerable.Range(0, 500).Select(number => $"{number}")];

        foreach (var title in titles)
        {
            await GetMesh(publisher).PublishAsync("times", new ArticlePrinted(title));
        }

        await cluster.StopNode(publisher.Name);

        Assert.Equal(titles, await listener.TakeAsync(titles.Length));
    }

    [Fact]
    public async Task Listener_DoesNotRead_IsDisconnectedAndDelaysNobody()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1, Declare);
        await using var slow = GetMesh(cluster.Nodes[0]).ListenAfter<ArticlePrinted>("times", after: 0).GetAsyncEnumerator();
        await using var quick = await TransientListener.StartAsync(GetMesh(cluster.Nodes[0]));
        await PublishAsync(cluster, "one");
        await slow.MoveNextAsync();
        await quick.TakeAsync(1);

        var large = new string('x', 60_000);
        for (var round = 0; round < 10; round++)
        {
            string[] titles = [.. Enumerable.Repeat(large, 16)];
            await PublishAsync(cluster, titles);
            Assert.Equal(titles, await quick.TakeAsync(titles.Length));
        }

        Assert.Equal("listener-too-slow", (await Assert.ThrowsAsync<MeshException>(async () => await slow.MoveNextAsync())).Code);
    }

    [Fact]
    public async Task PublishAsync_InvalidArguments_Throws()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1, Declare);

        var undeclared = await Assert.ThrowsAsync<InvalidOperationException>(async () => await cluster.PublishAsync("a", new Rumor("x")));
        await Assert.ThrowsAsync<ArgumentException>(async () => await cluster.PublishAsync("", new ArticlePrinted("x")));
        await Assert.ThrowsAsync<ArgumentException>(async () => await cluster.PublishAsync("a", new ArticlePrinted(new('x', 70_000))));

        Assert.Contains("AddTransientTopic<", undeclared.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PublishAsync_RefusedByAFilterThatReadsTheContext_IsNotSent()
    {
        await using var cluster = await StartAsync(
            isStored: true, nodes: 1, mesh => mesh.AddTransientTopic<ArticlePrinted>().AddContext<Editor>().AddFilter<OwnPaperFilter>());

        var refusal = await Assert.ThrowsAsync<MeshException>(
            async () => await cluster.WithContext(new Editor("post")).PublishAsync("times", new ArticlePrinted("forged")));
        await cluster.WithContext(new Editor("times")).PublishAsync("times", new ArticlePrinted("real"));
        await cluster.Settle();

        Assert.Equal("forbidden", refusal.Code);
        Assert.Equal("real", (await cluster.Listen<ArticlePrinted>("times").FirstAsync()).Value.Title);
    }

    [Fact]
    public async Task Start_ServiceSubscribesToATransientTopic_Fails()
    {
        var failure = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(isStored: true, nodes: 1, mesh => Declare(mesh.AddService<IReader, ReaderService>())));

        Assert.True(Mentions.Has(failure.Message, "'reader'", "transient topic 'article-printed'"), failure.Message);
    }

    [Fact]
    public async Task Start_InvalidEventType_Fails()
    {
        var failure = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(isStored: true, nodes: 1, mesh => mesh.AddTransientTopic<string>()));

        Assert.Contains("not a valid event type", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Topic_TransientOnlyOnOneNode_KeepsStoredEventsAndTellsListeners()
    {
        var nodes = 0;
        await using var cluster = await StartAsync(isStored: true, nodes: 2, mesh =>
        {
            if (++nodes == 1)
            {
                Declare(mesh);
            }
            else
            {
                AddAll(mesh);
            }
        });
        await using var listener = await TransientListener.StartAsync(GetMesh(cluster.Nodes[1]));

        await GetMesh(cluster.Nodes[0]).PublishAsync("times", new ArticlePrinted("transient"));
        Assert.Equal(["transient"], await listener.TakeAsync(1));
        await cluster.Get<IPaper>("times").Print("stored");

        Assert.Equal([TransientListener.Gap], await listener.TakeAsync(1));
        await ExpectAsync(cluster.Get<IArchive>("times").Show, "stored");
        await UntilAsync(() => Task.FromResult(HasLogged("Transient topic has a subscriber")));
        Assert.True(HasLogged("Transient topic has stored events"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Publish_InMethods_SendsOnlyTheEventsOfThoseThatSucceed(bool isStored)
    {
        await using var cluster = await StartAsync(isStored, nodes: 2, mesh => Declare(mesh.AddService<IPaper, PaperService>()));
        await using var listener = await TransientListener.StartAsync(GetMesh(cluster.Nodes[0]));
        var paper = cluster.Get<IPaper>("times");

        await paper.Print("one", "two");
        await Assert.ThrowsAsync<MeshException>(async () => await paper.PrintAndRefuse("lie"));
        await Assert.ThrowsAsync<MeshException>(async () => await paper.PrintWhileReading());
        var tooMuch = await Assert.ThrowsAsync<MeshException>(async () => await paper.PrintFor("times", new('x', 60_000), times: 300));
        await paper.Print("three");

        Assert.Equal(["one", "two", "three"], await listener.TakeAsync(3));
        Assert.Contains("transient events of this request", tooMuch.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Publish_InAMethodRefusedByAFilter_IsNotSent()
    {
        await using var cluster = await StartAsync(
            isStored: true,
            nodes: 1,
            mesh => Declare(mesh.AddService<IPaper, PaperService>().AddContext<Editor>().AddFilter<OwnPaperFilter>()));

        await Assert.ThrowsAsync<MeshException>(
            async () => await cluster.WithContext(new Editor("post")).Get<IPaper>("times").Print("forged"));
        await cluster.WithContext(new Editor("times")).Get<IPaper>("times").Print("real");
        await cluster.Settle();

        Assert.Equal("real", (await cluster.Listen<ArticlePrinted>("times").FirstAsync()).Value.Title);
    }

    [Fact]
    public async Task Subscribe_TransientTopic_IsRefused()
    {
        await using var cluster = await StartAsync(
            isStored: true, nodes: 1, mesh => mesh.AddService<IReader, ReaderService>().AddTransientTopic<StaffChange>());

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await cluster.Get<IReader>("anna").FollowStaff("times"));

        Assert.Contains("the topic is transient", failure.Message, StringComparison.Ordinal);
    }

    private static void Declare(MeshBuilder mesh) => mesh.AddTransientTopic<ArticlePrinted>();

    private static IMesh GetMesh(MeshTestNode node) => node.Services.GetRequiredService<IMesh>();

    private static async Task PublishAsync(MeshTestCluster cluster, params string[] titles)
    {
        foreach (var title in titles)
        {
            await cluster.PublishAsync("times", new ArticlePrinted(title));
        }

        await cluster.Settle();
    }

    private bool HasLogged(string text) => Log.Any(line => line.Contains(text, StringComparison.Ordinal));

    public sealed record Rumor(string Text);

    public sealed record Editor(string Paper);

    public sealed class OwnPaperFilter(IMeshContext<Editor> editor) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
            if (send.Key != editor.Value.Paper)
            {
                throw MeshException.Forbidden("The key belongs to another paper.");
            }
        }
    }
}
