using System.Text.Json;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>The events of <c>/v1/events</c> when a real node is killed.</summary>
[Collection(nameof(ThreeProcesses))]
public sealed class EventsOfAFaultTests(ThreeProcesses three)
{
    [Fact]
    public async Task AKilledNodeIsTheOneAtFaultToBothOthersAndBothTellOfIt()
    {
        var nodes = await three.WholeAsync();
        using var first = new HttpClient { BaseAddress = nodes[0].Gateway };
        using var second = new HttpClient { BaseAddress = nodes[1].Gateway };
        await using var one = await EventStream.OpenAsync(first);
        await using var two = await EventStream.OpenAsync(second);
        await one.FindAsync("picture", picture => Loads(picture) == 3);
        await two.FindAsync("picture", picture => Loads(picture) == 3);

        await nodes[2].KillAsync();

        var told = await one.FindAsync("picture", picture => picture.GetProperty("happenings").EnumerateArray().Any(IsSuspicionOfBoth));
        await two.FindAsync("picture", picture => picture.GetProperty("happenings").EnumerateArray().Any(IsSuspicionOfBoth));

        // On a busy machine, node1 can briefly suspect node2 too. The picture then doubts the accusers, so wait for one that does not.
        await one.FindAsync("picture", picture => IsNode3AtFault(picture) && BlamesLostConnections(picture));
        await two.FindAsync("picture", IsNode3AtFault);

        await using var again = await EventStream.OpenAsync(first, "?types=happening", told.EventId);
        var missed = await again.FindAsync("happening", happening => happening.GetProperty("kind").GetString() == "removed");
        Assert.True(Number(missed.EventId) > Number(told.EventId), $"{missed.EventId} is not after {told.EventId}");
    }

    private static int Loads(JsonElement picture) =>
        picture.GetProperty("nodes").EnumerateArray().Count(node => node.GetProperty("load").ValueKind == JsonValueKind.Object);

    private static bool IsNode3AtFault(JsonElement picture) =>
        NodeOf(picture, "node3") is var node
        && node.GetProperty("state").GetString() is "suspect" or "unreachable"
        && node.GetProperty("accusers").EnumerateArray().Count(accuser => accuser.GetProperty("cause").GetString() == "connection-lost") == 2;

    private static bool BlamesLostConnections(JsonElement picture) =>
        NodeOf(picture, "node3").GetProperty("why").GetString() is { } why
        && why.Contains("node1 and node2 lost their connections to it", StringComparison.Ordinal);

    private static JsonElement NodeOf(JsonElement picture, string node) =>
        picture.GetProperty("nodes").EnumerateArray().Single(one => one.GetProperty("name").GetString() == node);

    private static bool IsSuspicionOfBoth(JsonElement happening) =>
        happening.GetProperty("kind").GetString() == "suspect"
        && happening.GetProperty("subject").GetString() == "node3"
        && happening.GetProperty("by").GetArrayLength() == 2;

    private static long Number(string? id) => long.Parse(id!.Split('.')[1], System.Globalization.CultureInfo.InvariantCulture);
}
