using Mesh.Membership;

namespace Mesh.Tests.Membership;

/// <summary>Values that every platform, process and release must compute: the nodes of a cluster compare digests and owners.</summary>
/// <remarks>
/// A change here breaks compatibility between releases: a rolling upgrade would move keys. Never just paste new values.
/// </remarks>
public sealed class RingGoldenTests
{
    [Fact]
    public void TheDigestOfTheThreeNodesIsFixed() =>
        Assert.Equal(7204107555804193978UL, RingSamples.RingOf("node1", "node2", "node3").Digest);

    [Fact]
    public void TheDigestOfAWeightedRingIsFixed() =>
        Assert.Equal(75863331038656477UL, Ring.Build([new("köln", 2), new("東京", 100)], 128).Digest);

    [Theory]
    [InlineData("203.0.113.7", 11987337888511786448UL, "node3", "node1", "node2")]
    [InlineData("user42", 1040620663222131683UL, "node1", "node3", "node2")]
    [InlineData("a", 5838309349518042599UL, "node2", "node3", "node1")]
    [InlineData("ключ", 12608111325083010118UL, "node1", "node3", "node2")]
    public void TheOwnerAndTheSuccessorsOfAKeyAreFixed(string key, ulong position, params string[] names)
    {
        Assert.Equal(position, Ring.PositionOf(key));
        Assert.Equal(names, RingSamples.RingOf("node1", "node2", "node3").PreferenceListNames(position, 3));
    }

    /// <summary>XxHash3 has a different algorithm for each of several ranges of lengths.</summary>
    [Theory]
    [InlineData(4, 10520735299970832685UL)]
    [InlineData(8, 10292479672485922449UL)]
    [InlineData(9, 14991858353386452875UL)]
    [InlineData(16, 2802807980951672744UL)]
    [InlineData(17, 11724343742677902522UL)]
    [InlineData(42, 8813268311599603074UL)]
    [InlineData(43, 8638017589862743908UL)]
    [InlineData(128, 10822016408139113788UL)]
    [InlineData(129, 14633237793714845863UL)]
    [InlineData(1024, 17510420491203547228UL)]
    public void PositionOf_KeyOfACertainLength_IsFixed(int length, ulong position) =>
        Assert.Equal(position, Ring.PositionOf(string.Concat(Enumerable.Range(0, length).Select(index => (char)('a' + (index % 26))))));
}
