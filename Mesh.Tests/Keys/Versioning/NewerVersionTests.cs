using System.Collections.Frozen;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Keys;

/// <summary>Tests the detection of nodes whose version of the stored state has members that this node's version lacks.</summary>
public sealed class NewerVersionTests
{
    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData("5-1", false)]
    [InlineData("4-2", false)] // an earlier build
    [InlineData("5-2", true)] // the order is unknown, because files may have no timestamps
    [InlineData("6-2", true)]
    [InlineData("6-1", false)] // the same members
    [InlineData(null, false)]
    public void HasNewerVersion_OtherNode_IsTrueOnlyIfItsVersionMayBeNewer(string? other, bool counts)
    {
        var versions = CreateVersions(() => ViewOf("5-1", other));

        Assert.Equal(counts, versions.HasNewerVersion("cart"));
    }

    [Fact]
    public void NewerVersion_Absent_IsRememberedForTenMinutes()
    {
        var view = ViewOf("5-1", "6-2");
        var versions = CreateVersions(() => view);
        versions.Observe("cart", view);
        view = ViewOf("5-1", null);

        _clock.Advance(TimeSpan.FromMinutes(9));
        Assert.True(versions.HasNewerVersion("cart"));
        _clock.Advance(TimeSpan.FromMinutes(2));
        Assert.False(versions.HasNewerVersion("cart"));
    }

    private ServiceVersions CreateVersions(Func<MeshView> getView) => new(new("node1", _clock, NullLogger.Instance), getView);

    /// <summary>Returns a cluster of <c>node1</c> and <c>node2</c> with these versions of a service.</summary>
    internal static MeshView ViewOf(string own, string? other, string service = "cart")
    {
        MeshMember[] members = [Member("node1", service, own), Member("node2", service, other)];
        var ring = Ring.Build(members.Select(member => new RingMember(member.Name, 1)), 16);
        return MeshView.Empty with
        {
            Services = new Dictionary<string, ServiceView> { [service] = new(service, ring, 1, [.. members]) }.ToFrozenDictionary(),
        };
    }

    private static MeshMember Member(string name, string service, string? version) =>
        Members.Of(name) with { Roles = version is null ? [] : [$"{NodeRoles.StatePrefix}{service}:{version}"] };
}
