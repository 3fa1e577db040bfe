using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

public sealed class EventBurstTests(ITestOutputHelper output) : NewspaperTests(output)
{
    [Fact]
    public async Task Publish_ManyEventsWithoutAStore_ReachTheSubscribersOfAllPagesInOrder()
    {
        await using var cluster = await StartAsync(isStored: false, nodes: 1);
        IReader[] readers = [.. Enumerable.Range(0, 140).Select(number => cluster.Get<IReader>($"{number}"))];
        await Task.WhenAll(readers.Select(reader => reader.Follow("times").AsTask()));
        string[] titles = [.. Enumerable.Range(1, 20).Select(number => $"{number}")];

        await cluster.Get<IPaper>("times").Print(titles);

        await ExpectAsync(cluster.Get<IArchive>("times").Show, titles);
        foreach (var reader in readers)
        {
            await ExpectAsync(reader.Show, [.. titles.Select(title => $"times {title} {title}")]);
        }
    }
}
