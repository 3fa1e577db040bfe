using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

public sealed class SubscriberTests(ITestOutputHelper output) : NewspaperTests(output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TheKeyOfTheSameNameGetsWhatSucceededInItsOrder(bool isStored)
    {
        await using var cluster = await StartAsync(isStored);
        string[] many = [.. Enumerable.Range(1, 40).Select(number => $"page {number}")];

        await cluster.Get<IPaper>("times").Print(many);
        await Assert.ThrowsAsync<MeshException>(async () => await cluster.Get<IPaper>("times").PrintAndRefuse("lie"));
        await SentAsync(cluster);
        await cluster.Get<IPaper>("post").PrintFor("times", "ä \"/~\n");

        await ExpectAsync(cluster.Get<IArchive>("times").Show, [.. many, "ä \"/~\n"]);
        Assert.Empty(await cluster.Get<IArchive>("post").Show());
        Assert.Empty(await cluster.Get<IReader>("times").Show());
        Assert.Equal(isStored ? 0 : 3, Log.Count(line => line.Contains("Events are not stored", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AKeyGetsWhatIsPublishedWhileItHasSubscribed(bool isStored)
    {
        await using var cluster = await StartAsync(isStored);
        var (paper, reader, archive) = (cluster.Get<IPaper>("a/b~c"), cluster.Get<IReader>("anna"), cluster.Get<IArchive>("a/b~c"));
        await paper.Print("before");
        await ExpectAsync(archive.Show, "before");

        await reader.Follow("a/b~c");
        await reader.Follow("a/b~c");
        await archive.AlsoFile("a/b~c");
        await SentAsync(cluster);
        await paper.Print("one", "two");
        await SentAsync(cluster);
        await reader.Unfollow("a/b~c");
        await SentAsync(cluster);
        await paper.Print("between");
        await SentAsync(cluster);
        await reader.Follow("a/b~c");
        await SentAsync(cluster);
        await paper.Print("three");

        await ExpectAsync(reader.Show, "a/b~c 2 one", "a/b~c 3 two", "a/b~c 5 three");
        await ExpectAsync(archive.Show, "before", "one", "two", "between", "three");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task MoreSubscribersThanAPageHoldsGetEachEventOnce(bool isStored)
    {
        await using var cluster = await StartAsync(isStored);
        var readers = Enumerable.Range(0, 300).Select(number => cluster.Get<IReader>($"reader {number}")).ToArray();
        await Task.WhenAll(readers.Select(reader => reader.Follow("times").AsTask()));
        await SentAsync(cluster);
        await cluster.Get<IPaper>("times").Print("one");
        await SentAsync(cluster);

        await Task.WhenAll(
            readers.Select(async (reader, number) => await (number % 3 == 0 ? reader.Unfollow("times") : reader.Follow("times"))));
        await SentAsync(cluster);
        await cluster.Get<IPaper>("times").Print("two", "three");

        foreach (var (number, reader) in readers.Index().OrderBy(reader => reader.Index % 3 == 0))
        {
            await ExpectAsync(reader.Show, number % 3 == 0 ? ["times 1 one"] : ["times 1 one", "times 2 two", "times 3 three"]);
        }
    }

    [Fact]
    public async Task DerivedTypesAreEventsOfOneTopic()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1);

        await cluster.Get<IPaper>("times").Replace("anna", "ben");

        await ExpectAsync(cluster.Get<IArchive>("times").Show, "Retired anna", "Hired ben");
        var refusal = Assert.Throws<ArgumentException>(() => cluster.Listen<Hired>("times"));
        Assert.Contains("the base type StaffChange instead", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AnEventWhoseMethodFailsChangesNothingAndComesAgain(bool isStored)
    {
        Jams["one"] = true;
        await using var cluster = await StartAsync(isStored);
        await cluster.Get<IReader>("anna").Follow("times");
        await SentAsync(cluster);

        await cluster.Get<IPaper>("times").Print("one");

        await ExpectAsync(cluster.Get<IReader>("anna").Show, "times 1 one");
        await UntilAsync(
            () => Task.FromResult(Log.Any(line => line.Contains("on:article-printed of 'archive' failed", StringComparison.Ordinal))));
        Assert.Empty(await cluster.Get<IArchive>("times").Show());
        Jams.Clear();
        await UntilAsync(async () =>
        {
            Clock.Advance(TimeSpan.FromSeconds(1));
            return !(await cluster.Get<IArchive>("times").Show()).IsEmpty;
        });
        await ExpectAsync(cluster.Get<IArchive>("times").Show, "one");
    }

    [Fact]
    public async Task SubscriptionsAndNumbersOutliveTheNodeOfTheirTopic()
    {
        await using var cluster = await StartAsync(isStored: true);
        await cluster.Get<IReader>("anna").Follow("times");
        await cluster.Get<IPaper>("times").Print("one");
        await SentAsync(cluster);

        await cluster.KillOwnerOf("mesh-topics", "article-printed/times");
        await cluster.Get<IPaper>("times").Print("two");

        await ExpectAsync(cluster.Get<IReader>("anna").Show, "times 1 one", "times 2 two");
    }

    [Fact]
    public async Task EventsWaitForAServiceWhoseNodesAreAllAway()
    {
        Action<MeshBuilder> services = mesh => mesh.AddService<IArchive, ArchiveService>();
        await using var cluster = await StartAsync(isStored: true, nodes: 1, mesh => services(mesh));
        await cluster.StopNode("node1");
        services = mesh => mesh.AddService<IPaper, PaperService>();
        await cluster.StartNode();

        await cluster.Get<IPaper>("times").Print("one", "two");
        await UntilAsync(() => Task.FromResult(cluster.Database.Tables.AllMail.Count(mail => mail.Key.Service == "archive") == 2));
        services = mesh => mesh.AddService<IArchive, ArchiveService>();
        await cluster.StartNode("node1");

        await ExpectAsync(cluster.Get<IArchive>("times").Show, "one", "two");
    }

    [Fact]
    public async Task EventsWaitWhileOnlyAVersionWithoutMailboxesIsThere()
    {
        Action<MeshBuilder> services = AddAll;
        await using var cluster = await StartAsync(isStored: true, nodes: 1, mesh => services(mesh));
        await cluster.StopNode("node1");
        services = mesh => mesh.AddService<IPaper, PaperService>().AddService<IEmptyArchive, EmptyArchive>(empty => empty.State = "memory");
        await cluster.StartNode();

        await cluster.Get<IPaper>("times").Print("one");
        await UntilAsync(() => Task.FromResult(cluster.Database.Tables.AllMail.Any(mail => mail.Key.Service == "archive")));
        await cluster.StopNode("node2");
        services = AddAll;
        await cluster.StartNode("node1");

        await ExpectAsync(cluster.Get<IArchive>("times").Show, "one");
    }

    [Fact]
    public async Task WhatCannotBePublishedFailsItsRequestAndSaysWhy()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1);
        var paper = cluster.Get<IPaper>("times");

        await FailsAsync(() => paper.Print(new string('x', 70_000)), "has 70012 bytes as JSON; the maximum is 65536");
        await FailsAsync(() => paper.PrintFor(new string('k', 901), "one"), "has 901 bytes. It must be 1 to 900 bytes");
        await FailsAsync(() => paper.PrintFor("", "one"), "has 0 bytes");
        await FailsAsync(paper.PrintWhileReading, "[ReadOnly]");
        await FailsAsync(() => cluster.Get<IReader>("anna").FollowStaff("times"), "Add a method with [On<StaffChange>(ByRequest = true)]");
        await FailsAsync(() => cluster.Get<IArchive>("times").StopFiling("times"), "its contract subscribes it");
        Assert.Empty(cluster.Database.Tables.AllMail);
    }

    [Fact]
    public async Task AServiceWithEventsCannotKeepItsStateInMemoryBesideAStore()
    {
        var refusal = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(isStored: true, nodes: 1, hocon: "mesh.services.archive.state = memory"));

        Assert.Contains("mesh.services.archive.state is memory; it must be auto", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AFakeKeepsWhatAServicePublishesAndSubscribesTo()
    {
        var events = new FakeEvents("times");

        await new PaperService(events).Replace("anna", "ben");
        await new ReaderService(new FakeState<Shelf>(), events).Follow("post");

        Assert.Equal("""staff/times {"$type":"hired","name":"ben"}""", events.Published[1].ToString());
        Assert.Equal(new Retired("anna"), events.Published[0].Value);
        Assert.Equal(["article-printed/post"], events.Subscriptions);
        Assert.Throws<ArgumentException>(() => events.Publish("only a text"));
    }

    /// <summary>Waits until no event and no subscription is on its way.</summary>
    private static Task SentAsync(MeshTestCluster cluster) =>
        UntilAsync(() => Task.FromResult(!cluster.Database.Tables.AllMail.Any() && !cluster.Nodes.Any(node => node.HasEventsInMemory)));

    private static async Task FailsAsync(Func<ValueTask> call, string why) =>
        Assert.Contains(why, (await Assert.ThrowsAsync<MeshException>(async () => await call())).Message, StringComparison.Ordinal);

    [MeshService("archive")]
    public interface IEmptyArchive
    {
        ValueTask Rest();
    }

    public sealed class EmptyArchive : IEmptyArchive
    {
        public ValueTask Rest() => default;
    }
}
