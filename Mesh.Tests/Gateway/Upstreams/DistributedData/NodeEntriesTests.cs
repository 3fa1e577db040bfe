using Mesh.Upstreams;

namespace Mesh.Tests.Upstreams;

public sealed class NodeEntriesTests
{
    [Fact]
    public void Entries_OfAFormerNode_AreRemovedAfterTheGracePeriod()
    {
        var known = new NodeEntries("node1");
        HashSet<string> members = ["node1", "node2"];
        KeyValuePair<string, UpstreamEntry>[] entries =
        [
            new(EntryKey.Gateway("node2"), GatewayEntry.Unknown),
            new(EntryKey.Gateway("node3"), GatewayEntry.Unknown),
            new("node3", new SuspectsEntry([])),
            new(EntryKey.Settings("node3"), new SettingsEntry("node3", UpstreamDefinitions.Settings())), // an upstream of that name
        ];

        Assert.Empty(known.OfFormerNodes(entries, members, TimeSpan.Zero));
        Assert.Equal(entries[1..3], known.OfFormerNodes(entries, members, NodeEntries.GracePeriod));
    }
}
