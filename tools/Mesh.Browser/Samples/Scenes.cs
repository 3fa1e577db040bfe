using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Tests.Support;

namespace Mesh.Browser.Samples;

/// <summary>The sample clusters of the accessibility checks.</summary>
internal static class Scenes
{
    /// <summary>The name of each scene, the address of the page, and the snapshot that it shows.</summary>
    internal static ImmutableArray<(string Name, string Address, ClusterSnapshot Picture)> All { get; } =
    [
        ("3-nodes", "/?service=sessions&key=customer-42", SampleSnapshots.Of(3)),
        ("3-nodes-one-killed", "/?service=sessions&key=customer-42", WithSuspicion(SampleSnapshots.Of(3).Killed("node3"), "node3")),
        ("30-nodes", "/?service=echo", WithSuspicion(SampleSnapshots.Of(30).Frozen("node17"), "node17")),
        ("200-nodes", "/?service=echo", WithSuspicion(SampleSnapshots.Of(200).Killed("node141").Frozen("node62").Starved("node8"), "node141")),
    ];

    private static ClusterSnapshot WithSuspicion(ClusterSnapshot snapshot, string node) => snapshot with
    {
        Happenings =
        [
            new(9, SampleSnapshots.Noon.AddSeconds(-1), NodeEventKind.Suspect, node, ["node1", "node2"], $"{node} is suspect: the connection was lost or cannot be established. Requests avoid the node, but it still owns its keys."),
            .. snapshot.Happenings,
        ],
    };
}
