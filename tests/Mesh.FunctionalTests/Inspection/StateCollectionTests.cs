using Mesh.Pbm;
using Mesh.Tests.Support;
using static Mesh.FunctionalTests.Inspection.TicketNodes;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>The <c>pbm state</c> commands for keys that have collections.</summary>
public sealed class StateCollectionTests(TicketNodes nodes) : IClassFixture<TicketNodes>
{
    private readonly string _key = $"{Guid.NewGuid()}";

    private ITicket Ticket => nodes.Mesh.Get<ITicket>(_key);

    [Fact]
    public async Task EntriesComeInPagesInBothDirections()
    {
        await Ticket.AddNotes(4, "n");

        var first = await nodes.GetJsonAsync("entries", "ticket", _key, "-n", "2");
        var last = (string)first["entries"]![1]!["key"]!;
        var second = await nodes.GetJsonAsync("entries", "ticket", _key, "-n", "2", "--after", last);
        var back = await nodes.GetJsonAsync("entries", "ticket", _key, "--descending", "--after", last);

        Assert.Equal(["n1 n2 true", "n3 n4 false", "n1 false"], new[] { first, second, back }.Select(page =>
            $"{string.Join(' ', page["entries"]!.AsArray().Select(entry => entry!["value"]))} {page["hasMore"]}"));
        Mentions.All(await nodes.GetOutputAsync("entries", "ticket", _key, "-n", "2"), last, "\"n2\"", "--after");
    }

    [Fact]
    public async Task AKeyWithSeveralCollectionsNeedsAName()
    {
        (await nodes.RunAsync("entries", "ticket", _key)).AssertFailed(1, _key, "no collection");
        await Ticket.AddNotes(1, "n");
        await Ticket.Tag("urgent");

        (await nodes.RunAsync("entries", "ticket", _key)).AssertFailed(1, "notes, tags");
        (await nodes.RunAsync("entries", "ticket", _key, "labels")).AssertFailed(1, "notes, tags");
        (await nodes.RunAsync("entries", "ticket", _key, "tags", "--after", new string('x', 513))).AssertFailed(1, "--after", "512");
        Assert.Equal("urgent", JoinKeys((await nodes.GetJsonAsync("entries", "ticket", _key, "tags"))["entries"]));
    }

    [Fact]
    public async Task ShowCountsTheEntriesOfEachCollection()
    {
        await Ticket.AddNotes(3, "n");
        await Ticket.Tag("urgent");

        var shown = await nodes.GetJsonAsync("show", "ticket", _key);

        Assert.Equal("""[{"name":"notes","count":3},{"name":"tags","count":1}]""", shown["collections"]!.ToJsonString());
        Mentions.All(await nodes.GetOutputAsync("show", "ticket", _key), "notes: 3 entries", "state entries");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task DropDeletesTheEntriesAndRemovesTheKeyFromQueries(bool hasState)
    {
        await Ticket.AddNotes(3, "old");
        if (hasState)
        {
            await Ticket.Save(new() { Owner = _key });
        }

        (await nodes.RunAsync("drop", "ticket", _key)).AssertFailed(1, "3 entries", "--yes");
        Assert.Equal(3, (await Ticket.Notes()).Count);
        await nodes.GetOutputAsync("drop", "ticket", _key, "--yes");

        Assert.Equal(0, await CountOwnedAsync(_key));
        (await nodes.RunAsync("drop", "ticket", _key, "--yes")).AssertFailed(1, "has no state");
        await Ticket.AddNotes(1, "new");
        Assert.Equal(["new1"], (await Ticket.Notes()).Latest);
    }

    [Fact]
    public async Task AnImportReplacesTheEntriesAndTheIndexedValues()
    {
        await Ticket.Save(new() { Owner = $"first-{_key}" });
        await Ticket.AddNotes(2, "n");
        using var file = new TemporaryFile(await nodes.GetOutputAsync("export", "ticket", _key));
        await Ticket.Save(new() { Owner = $"second-{_key}" });
        await Ticket.AddNotes(1, "later");
        await Ticket.Tag("later");

        (await nodes.RunAsync("import", file.Path)).AssertFailed(1, "already exists");
        Assert.Equal(3, (await Ticket.Notes()).Count);
        var imported = await nodes.GetJsonAsync("import", file.Path, "--replace");

        Assert.Equal("""{"keys":1,"messages":0,"entries":2}""", imported.ToJsonString());
        Assert.Equal(["n2", "n1"], (await Ticket.Notes()).Latest);
        Assert.Equal("""[{"name":"notes","count":2}]""", (await nodes.GetJsonAsync("show", "ticket", _key))["collections"]!.ToJsonString());
        Assert.Equal((1, 0), (await CountOwnedAsync($"first-{_key}"), await CountOwnedAsync($"second-{_key}")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ACollectionThatSpansSeveralPartsOfAFileIsImportedCompletely(bool replace)
    {
        await Ticket.Save(new() { Owner = _key });
        await Ticket.AddNotes(300, new string('x', 9_000));
        await Ticket.AddNotes(300, new string('y', 9_000));
        var exported = await nodes.GetOutputAsync("export", "ticket", _key);
        Assert.InRange(exported.Length, 2 * LineParts.Usual, 3 * LineParts.Usual);
        using var file = new TemporaryFile(exported);

        if (replace)
        {
            await Ticket.AddNotes(5, "later");
            await nodes.GetOutputAsync("import", file.Path, "--replace");
        }
        else
        {
            await nodes.GetOutputAsync("drop", "ticket", _key, "--yes");
            await nodes.GetOutputAsync("import", file.Path);
        }

        Assert.Equal((600, 1), ((await Ticket.Notes(limit: 1)).Count, await CountOwnedAsync(_key)));
        Assert.Equal(exported.Split('\n')[1..], (await nodes.GetOutputAsync("export", "ticket", _key)).Split('\n')[1..]); // line 0 has the version
    }

    private ValueTask<long> CountOwnedAsync(string owner) => nodes.Mesh.Query<ITicket, Ticket>().Where(ticket => ticket.Owner == owner).CountAsync();
}
