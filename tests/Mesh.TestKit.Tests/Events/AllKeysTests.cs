using System.Collections.Immutable;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

[MeshService("digest")]
public interface IDigest
{
    ValueTask Follow(string paper);

    [On<ArticlePrinted>(AllKeysTo = "all")]
    ValueTask Note(MeshEvent<ArticlePrinted> article);

    [ReadOnly]
    ValueTask<ImmutableList<string>> Show();
}

[MeshService("bad-digest")]
public interface IDigestWithInvalidKey
{
    [On<ArticlePrinted>(AllKeysTo = "a:b")]
    ValueTask Note(ArticlePrinted article);
}

public sealed record DigestEntries
{
    public ImmutableList<string> All { get; init; } = [];
}

public sealed class DigestService(IState<DigestEntries> state, IEvents events) : IDigest
{
    public ValueTask Follow(string paper)
    {
        events.Subscribe<ArticlePrinted>(paper);
        return default;
    }

    public ValueTask Note(MeshEvent<ArticlePrinted> article)
    {
        state.Value = new() { All = state.Value.All.Add($"{article.Key} {article.Number}").Sort(StringComparer.Ordinal) };
        return default;
    }

    public ValueTask<ImmutableList<string>> Show() => new(state.Value.All);
}

public sealed class AllKeysTests(ITestOutputHelper output) : NewspaperTests(output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Fast]
    public async Task AllKeysTo_SeveralKeysPublish_DeliversEachEventOnceToThatKey(bool isStored)
    {
        await using var cluster = await StartAsync(isStored, nodes: 2, AddDigest);
        await cluster.Get<IDigest>("all").Follow("times");
        await cluster.Get<IDigest>("anna").Follow("post");
        await cluster.Settle();

        await cluster.Get<IPaper>("times").Print("one", "two");
        await cluster.Get<IPaper>("all").Print("three");
        await cluster.Get<IPaper>("post").Print("four");

        await ExpectAsync(cluster.Get<IDigest>("all").Show, "all 1", "post 1", "times 1", "times 2");
        await ExpectAsync(cluster.Get<IDigest>("anna").Show, "post 1");
        Assert.Empty(await cluster.Get<IDigest>("times").Show());
    }

    [Fact]
    public async Task AllKeysTo_SubscriberIsAway_KeepsItsEvents()
    {
        var hasDigest = true;
        await using var cluster = await StartAsync(isStored: true, nodes: 1, mesh =>
        {
            mesh.AddService<IPaper, PaperService>();
            if (hasDigest)
            {
                mesh.AddService<IDigest, DigestService>();
            }
        });
        await cluster.StopNode("node1");
        hasDigest = false;
        await cluster.StartNode();

        await cluster.Get<IPaper>("times").Print("one");
        await using var events = cluster.Listen<ArticlePrinted>("times").GetAsyncEnumerator();
        await events.MoveNextAsync(); // the topic's key has passed the event on
        hasDigest = true;
        await cluster.StartNode();

        await UntilAsync(async () =>
        {
            Clock.Advance(TimeSpan.FromSeconds(1));
            return !(await cluster.Get<IDigest>("all").Show()).IsEmpty;
        });
        Assert.Equal(["times 1"], await cluster.Get<IDigest>("all").Show());
    }

    [Fact]
    public async Task Subscribe_Asterisk_WarnsThatItIsNoWildcard()
    {
        await using var cluster = await StartAsync(isStored: true, nodes: 1, AddDigest);

        await cluster.Get<IDigest>("anna").Follow("*");

        await UntilAsync(() => Task.FromResult(Log.Any(line => line.Contains("AllKeysTo =", StringComparison.Ordinal))));
    }

    [Fact]
    public void AllKeysTo_InvalidKey_IsRefused() => Assert.Contains(
        "AllKeysTo = \"a:b\"", Assert.Throws<ArgumentException>(MeshContract.Describe<IDigestWithInvalidKey>).Message, StringComparison.Ordinal);

    private static void AddDigest(MeshBuilder mesh) => mesh.AddService<IPaper, PaperService>().AddService<IDigest, DigestService>();
}
